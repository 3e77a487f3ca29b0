package plans

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
)

// dataTypes lists the resource types that hold data, which the policy "destroy: data" guards. A type belongs here if its deletion
// loses something that applying the configuration again does not restore: stored records, files, messages, users, logs, backups or
// keys, or a container that takes them with it. Types that a provider has removed stay, because states still have them.
//
//nolint:misspell // HDInsight is a product of Azure
var dataTypes = strings.Fields(`
	aws_backup_vault
	aws_cloudformation_stack
	aws_cloudwatch_log_group
	aws_codecommit_repository
	aws_cognito_user_pool
	aws_db_cluster_snapshot
	aws_db_instance
	aws_db_snapshot
	aws_docdb_cluster
	aws_docdb_cluster_instance
	aws_docdbelastic_cluster
	aws_dsql_cluster
	aws_dynamodb_global_table
	aws_dynamodb_table
	aws_dynamodb_table_replica
	aws_ebs_snapshot
	aws_ebs_volume
	aws_ecr_repository
	aws_efs_file_system
	aws_eks_cluster
	aws_elasticache_cluster
	aws_elasticache_replication_group
	aws_elasticache_serverless_cache
	aws_elasticsearch_domain
	aws_emr_cluster
	aws_fsx_lustre_file_system
	aws_fsx_ontap_file_system
	aws_fsx_ontap_volume
	aws_fsx_openzfs_file_system
	aws_fsx_openzfs_volume
	aws_fsx_windows_file_system
	aws_glacier_vault
	aws_keyspaces_keyspace
	aws_keyspaces_table
	aws_kinesis_stream
	aws_kms_external_key
	aws_kms_key
	aws_lightsail_database
	aws_memorydb_cluster
	aws_mq_broker
	aws_msk_cluster
	aws_msk_serverless_cluster
	aws_neptune_cluster
	aws_neptune_cluster_instance
	aws_opensearch_domain
	aws_opensearchserverless_collection
	aws_organizations_account
	aws_prometheus_workspace
	aws_qldb_ledger
	aws_rds_cluster
	aws_rds_cluster_instance
	aws_rds_global_cluster
	aws_redshift_cluster
	aws_redshiftserverless_namespace
	aws_s3_bucket
	aws_s3_directory_bucket
	aws_s3tables_table
	aws_s3tables_table_bucket
	aws_secretsmanager_secret
	aws_simpledb_domain
	aws_sqs_queue
	aws_timestreamwrite_database
	aws_timestreamwrite_table

	azurerm_aadb2c_directory
	azurerm_backup_protected_vm
	azurerm_container_registry
	azurerm_cosmosdb_account
	azurerm_cosmosdb_cassandra_keyspace
	azurerm_cosmosdb_cassandra_table
	azurerm_cosmosdb_gremlin_database
	azurerm_cosmosdb_gremlin_graph
	azurerm_cosmosdb_mongo_collection
	azurerm_cosmosdb_mongo_database
	azurerm_cosmosdb_postgresql_cluster
	azurerm_cosmosdb_sql_container
	azurerm_cosmosdb_sql_database
	azurerm_cosmosdb_table
	azurerm_data_protection_backup_vault
	azurerm_databricks_workspace
	azurerm_eventhub
	azurerm_eventhub_namespace
	azurerm_hdinsight_hadoop_cluster
	azurerm_hdinsight_hbase_cluster
	azurerm_hdinsight_kafka_cluster
	azurerm_hdinsight_spark_cluster
	azurerm_key_vault
	azurerm_key_vault_key
	azurerm_key_vault_secret
	azurerm_kubernetes_cluster
	azurerm_kusto_cluster
	azurerm_kusto_database
	azurerm_log_analytics_workspace
	azurerm_managed_disk
	azurerm_managed_lustre_file_system
	azurerm_mariadb_database
	azurerm_mariadb_server
	azurerm_mongo_cluster
	azurerm_mssql_database
	azurerm_mssql_managed_database
	azurerm_mssql_managed_instance
	azurerm_mssql_server
	azurerm_mysql_database
	azurerm_mysql_flexible_database
	azurerm_mysql_flexible_server
	azurerm_mysql_server
	azurerm_netapp_volume
	azurerm_postgresql_database
	azurerm_postgresql_flexible_server
	azurerm_postgresql_flexible_server_database
	azurerm_postgresql_server
	azurerm_recovery_services_vault
	azurerm_redis_cache
	azurerm_redis_enterprise_cluster
	azurerm_redis_enterprise_database
	azurerm_resource_group
	azurerm_resource_group_template_deployment
	azurerm_search_service
	azurerm_servicebus_namespace
	azurerm_servicebus_queue
	azurerm_servicebus_subscription
	azurerm_servicebus_topic
	azurerm_snapshot
	azurerm_sql_database
	azurerm_sql_server
	azurerm_storage_account
	azurerm_storage_container
	azurerm_storage_data_lake_gen2_filesystem
	azurerm_storage_queue
	azurerm_storage_share
	azurerm_storage_table
	azurerm_synapse_sql_pool
	azurerm_synapse_workspace

	google_alloydb_cluster
	google_alloydb_instance
	google_artifact_registry_repository
	google_backup_dr_backup_vault
	google_bigquery_dataset
	google_bigquery_table
	google_bigtable_instance
	google_bigtable_table
	google_cloud_tasks_queue
	google_compute_disk
	google_compute_region_disk
	google_compute_snapshot
	google_container_cluster
	google_dataproc_cluster
	google_deployment_manager_deployment
	google_filestore_backup
	google_filestore_instance
	google_firestore_database
	google_identity_platform_tenant
	google_kms_crypto_key
	google_logging_project_bucket_config
	google_managed_kafka_cluster
	google_managed_kafka_topic
	google_memcache_instance
	google_memorystore_instance
	google_netapp_volume
	google_project
	google_pubsub_subscription
	google_pubsub_topic
	google_redis_cluster
	google_redis_instance
	google_secret_manager_regional_secret
	google_secret_manager_secret
	google_spanner_database
	google_spanner_instance
	google_sql_database
	google_sql_database_instance
	google_storage_bucket

	kubernetes_namespace
	kubernetes_namespace_v1
	kubernetes_persistent_volume
	kubernetes_persistent_volume_claim
	kubernetes_persistent_volume_claim_v1
	kubernetes_persistent_volume_v1
	mysql_database
	postgresql_database
	postgresql_schema
`)

// typed returns a resource with its type, and with whether that holds data.
func typed(r changeset.Resource, resourceType string) changeset.Resource {
	r.Type = resourceType
	r.HoldsData = slices.Contains(dataTypes, resourceType)
	return r
}

// addressType matches the modules of a resource's address, with their instance keys, and then its type.
var addressType = lazyregexp.New(`^(?:module\.[^.\[]+(?:\[(?:\d+|"(?:[^"\\]|\\.)*")\])?\.)*([^.]+)\.`)

// ListedResources returns the changes of a plan that was read from text, which has only their addresses and actions.
func (p *Plan) ListedResources() (resources []changeset.Resource) {
	for _, listed := range p.Changes.Resources {
		r := changeset.Resource{Address: listed.Address, Action: changeset.Action(listed.Action)}
		if m := addressType.FindStringSubmatch(listed.Address); m != nil {
			r = typed(r, m[1])
		}
		resources = append(resources, r)
	}
	return resources
}
