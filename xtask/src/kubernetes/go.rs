//! Reads the declarations of types in a package of Kubernetes. gofmt has given each field a line of its own.

use anyhow::{Context, Result};
use std::collections::BTreeMap;
use std::path::Path;

pub(super) struct Package {
    /// Such as `apps/v1`.
    pub(super) api_version: String,
    pub(super) types: BTreeMap<String, Declaration>,
}

pub(super) enum Declaration {
    Struct(Vec<Member>),
    /// A list of strings that protobuf has in a message of its own.
    WrappedStrings,
    Alias(Type),
}

/// A field that both JSON and protobuf have.
pub(super) struct Member {
    pub(super) number: u32,
    /// Empty if it is inlined.
    pub(super) json: String,
    pub(super) options: Vec<String>,
    pub(super) written: Type,
}

pub(super) enum Type {
    Scalar(&'static str),
    Pointer(Box<Self>),
    List(Box<Self>),
    Map(Box<Self>),
    /// The import path of its package, and its name.
    Named(String, String),
}

/// What the names in one file stand for.
struct Imports<'a> {
    own: &'a str,
    paths: BTreeMap<&'a str, &'a str>,
}

impl Package {
    pub(super) fn read(directory: &Path) -> Result<Self> {
        let read = |name: &str| {
            std::fs::read_to_string(directory.join(name)).with_context(|| format!("{}/{name}", directory.display()))
        };
        let (register, proto) = (read("register.go")?, read("generated.proto")?);
        let group = register.lines().find_map(|line| quoted_after(line, "GroupName = ")).context("a group")?;
        let version = directory.file_name().unwrap_or_default().to_string_lossy();
        let own = import_path(directory).context("a module")?;

        let mut types = BTreeMap::new();
        for file in crate::files(directory, "go")?.iter().filter(|file| file.parent() == Some(directory)) {
            if !file.to_string_lossy().ends_with("_test.go") {
                types.extend(declarations(&std::fs::read_to_string(file)?, &own, &proto));
            }
        }
        Ok(Self { api_version: if group.is_empty() { version.into() } else { format!("{group}/{version}") }, types })
    }
}

/// That of a directory in Go's cache of modules.
fn import_path(directory: &Path) -> Option<String> {
    let (module, rest) = directory.to_str()?.rsplit_once("/k8s.io/")?.1.split_once('@')?;
    Some(format!("k8s.io/{module}/{}", rest.split_once('/')?.1))
}

fn declarations(source: &str, own: &str, proto: &str) -> Vec<(String, Declaration)> {
    let imports = Imports { own, paths: source.lines().filter_map(import).collect() };
    let (mut found, mut lines) = (Vec::new(), source.lines());
    while let Some(line) = lines.next() {
        let (name, declaration) = match Vec::from_iter(line.split_whitespace().filter(|word| *word != "="))[..] {
            _ if !line.starts_with("type ") => continue,
            [_, name, "struct{}", ..] => (name, Declaration::Struct(Vec::new())),
            [_, name, "struct", "{", ..] => {
                let body = lines.by_ref().take_while(|line| *line != "}");
                (name, Declaration::Struct(body.filter_map(|line| imports.member(line)).collect()))
            }
            [_, name, "[]string", ..] if proto.contains(&format!("message {name} {{")) => {
                (name, Declaration::WrappedStrings)
            }
            [_, name, other, ..] => (name, Declaration::Alias(imports.parse(other))),
            _ => continue,
        };
        found.push((name.to_owned(), declaration));
    }
    found
}

fn import(line: &str) -> Option<(&str, &str)> {
    let (alias, path) = line.trim().trim_start_matches("import ").strip_suffix('"')?.split_once('"')?;
    let alias = if alias.is_empty() { path.rsplit('/').next()? } else { alias.trim() };
    path.starts_with("k8s.io/").then_some((alias, path))
}

fn quoted_after<'a>(text: &'a str, start: &str) -> Option<&'a str> {
    text.split_once(start)?.1.strip_prefix('"')?.split('"').next()
}

impl Imports<'_> {
    fn member(&self, line: &str) -> Option<Member> {
        let (declared, tags) = line.split_once('`').filter(|(declared, _)| !declared.contains("//"))?;
        let number = quoted_after(tags, "protobuf:")?.split(',').nth(1)?.parse().ok()?;
        let words = Vec::from_iter(declared.split_whitespace());
        let mut options = quoted_after(tags, "json:").unwrap_or_default().split(',').map(str::to_owned);
        // Without a name in its tag, a field has that of Go, and an embedded one has none.
        let json =
            options.next().filter(|name| !name.is_empty() || words.len() == 1).unwrap_or_else(|| words[0].to_owned());
        Some(Member { number, json, options: options.collect(), written: self.parse(words.last()?) })
    }

    fn parse(&self, text: &str) -> Type {
        match text {
            "string" => Type::Scalar("string"),
            "[]byte" => Type::Scalar("bytes"),
            "int32" | "int64" => Type::Scalar("int"),
            "bool" => Type::Scalar("bool"),
            _ if text.starts_with('*') => Type::Pointer(self.parse(&text[1..]).into()),
            _ if text.starts_with("[]") => Type::List(self.parse(&text[2..]).into()),
            _ => match (text.split_once(']'), text.split_once('.')) {
                (Some((_, value)), _) => Type::Map(self.parse(value).into()),
                (None, Some((alias, name))) => {
                    Type::Named((*self.paths.get(alias).unwrap_or(&alias)).into(), name.into())
                }
                (None, None) => Type::Named(self.own.into(), text.into()),
            },
        }
    }
}
