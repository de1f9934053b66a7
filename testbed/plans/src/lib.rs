//! Only tests: plans from inventories and facts, through the modules `etcd_inventory` and `etcd_plan`.
