package plans

import (
	"slices"
	"strings"
)

// azureTypeHoldsData judges the attribute type of a resource of the provider azapi, such as "Microsoft.Storage/storageAccounts@2025-01-01".
// A value that is no type counts as data.
func azureTypeHoldsData(attribute string) bool {
	name, _, _ := strings.Cut(attribute, "@")
	readable := strings.Contains(name, "/")
	return !readable || slices.ContainsFunc(azureDataTypes, func(listed string) bool { return strings.EqualFold(listed, name) })
}

// azureDataTypes is dataTypes for the types of Azure's own APIs.
var azureDataTypes = strings.Fields(`
	Microsoft.AAD/domainServices
	Microsoft.ApiManagement/service
	Microsoft.AppConfiguration/configurationStores
	Microsoft.AzureActiveDirectory/b2cDirectories
	Microsoft.AzureActiveDirectory/ciamDirectories
	Microsoft.Cache/redis
	Microsoft.Cache/redisEnterprise
	Microsoft.Cache/redisEnterprise/databases
	Microsoft.Compute/disks
	Microsoft.Compute/snapshots
	Microsoft.Compute/virtualMachines
	Microsoft.ConfidentialLedger/ledgers
	Microsoft.ContainerRegistry/registries
	Microsoft.ContainerService/managedClusters
	Microsoft.ContainerService/managedClusters/managedNamespaces
	Microsoft.Dashboard/grafana
	Microsoft.Databricks/workspaces
	Microsoft.DataFactory/factories
	Microsoft.DataProtection/backupVaults
	Microsoft.DataProtection/backupVaults/backupInstances
	Microsoft.DBforMariaDB/servers
	Microsoft.DBforMariaDB/servers/databases
	Microsoft.DBforMySQL/flexibleServers
	Microsoft.DBforMySQL/flexibleServers/databases
	Microsoft.DBforMySQL/servers
	Microsoft.DBforMySQL/servers/databases
	Microsoft.DBforPostgreSQL/flexibleServers
	Microsoft.DBforPostgreSQL/flexibleServers/backups
	Microsoft.DBforPostgreSQL/flexibleServers/databases
	Microsoft.DBforPostgreSQL/serverGroupsv2
	Microsoft.DBforPostgreSQL/servers
	Microsoft.DBforPostgreSQL/servers/databases
	Microsoft.Devices/IotHubs
	Microsoft.DigitalTwins/digitalTwinsInstances
	Microsoft.DocumentDB/cassandraClusters
	Microsoft.DocumentDB/cassandraClusters/dataCenters
	Microsoft.DocumentDB/databaseAccounts
	Microsoft.DocumentDB/databaseAccounts/cassandraKeyspaces
	Microsoft.DocumentDB/databaseAccounts/cassandraKeyspaces/tables
	Microsoft.DocumentDB/databaseAccounts/gremlinDatabases
	Microsoft.DocumentDB/databaseAccounts/gremlinDatabases/graphs
	Microsoft.DocumentDB/databaseAccounts/mongodbDatabases
	Microsoft.DocumentDB/databaseAccounts/mongodbDatabases/collections
	Microsoft.DocumentDB/databaseAccounts/sqlDatabases
	Microsoft.DocumentDB/databaseAccounts/sqlDatabases/containers
	Microsoft.DocumentDB/databaseAccounts/tables
	Microsoft.DocumentDB/mongoClusters
	Microsoft.Elastic/monitors
	Microsoft.ElasticSan/elasticSans
	Microsoft.ElasticSan/elasticSans/volumeGroups
	Microsoft.ElasticSan/elasticSans/volumeGroups/snapshots
	Microsoft.ElasticSan/elasticSans/volumeGroups/volumes
	Microsoft.EventHub/namespaces
	Microsoft.EventHub/namespaces/eventhubs
	Microsoft.FileShares/fileShares
	Microsoft.HardwareSecurityModules/cloudHsmClusters
	Microsoft.HardwareSecurityModules/dedicatedHSMs
	Microsoft.HDInsight/clusters
	Microsoft.HealthcareApis/services
	Microsoft.HealthcareApis/workspaces/dicomServices
	Microsoft.HealthcareApis/workspaces/fhirServices
	Microsoft.HorizonDb/clusters
	Microsoft.Insights/components
	Microsoft.KeyVault/managedHSMs
	Microsoft.KeyVault/managedHSMs/keys
	Microsoft.KeyVault/vaults
	Microsoft.KeyVault/vaults/certificates
	Microsoft.KeyVault/vaults/keys
	Microsoft.KeyVault/vaults/secrets
	Microsoft.Kusto/clusters
	Microsoft.Kusto/clusters/databases
	Microsoft.MachineLearningServices/workspaces
	Microsoft.Monitor/accounts
	Microsoft.NetApp/netAppAccounts/backupVaults
	Microsoft.NetApp/netAppAccounts/backupVaults/backups
	Microsoft.NetApp/netAppAccounts/capacityPools/volumes
	Microsoft.NetApp/netAppAccounts/capacityPools/volumes/snapshots
	Microsoft.NetApp/netAppAccounts/volumeGroups
	Microsoft.Network/dnsZones
	Microsoft.Network/privateDnsZones
	Microsoft.OperationalInsights/workspaces
	Microsoft.OperationalInsights/workspaces/tables
	Microsoft.Purview/accounts
	Microsoft.RecoveryServices/vaults
	Microsoft.RecoveryServices/vaults/backupFabrics/protectionContainers/protectedItems
	Microsoft.RedHatOpenShift/openShiftClusters
	Microsoft.Resources/deploymentStacks
	Microsoft.Resources/resourceGroups
	Microsoft.Search/searchServices
	Microsoft.Search/searchServices/indexes
	Microsoft.ServiceBus/namespaces
	Microsoft.ServiceBus/namespaces/queues
	Microsoft.ServiceBus/namespaces/topics
	Microsoft.ServiceBus/namespaces/topics/subscriptions
	Microsoft.Sql/managedInstances
	Microsoft.Sql/managedInstances/databases
	Microsoft.Sql/servers
	Microsoft.Sql/servers/databases
	Microsoft.Storage/storageAccounts
	Microsoft.Storage/storageAccounts/blobServices/containers
	Microsoft.Storage/storageAccounts/fileServices/shares
	Microsoft.Storage/storageAccounts/queueServices/queues
	Microsoft.Storage/storageAccounts/tableServices/tables
	Microsoft.StorageCache/amlFilesystems
	Microsoft.Subscription/aliases
	Microsoft.Synapse/workspaces
	Microsoft.Synapse/workspaces/databases
	Microsoft.Synapse/workspaces/kustoPools
	Microsoft.Synapse/workspaces/kustoPools/databases
	Microsoft.Synapse/workspaces/sqlPools
	Oracle.Database/autonomousDatabases
	Oracle.Database/autonomousDatabases/autonomousDatabaseBackups
	Oracle.Database/cloudVmClusters
	Oracle.Database/dbSystems
	Oracle.Database/exadbVmClusters
	Qumulo.Storage/fileSystems
`)
