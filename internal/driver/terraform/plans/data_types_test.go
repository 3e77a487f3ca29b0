package plans

import (
	"slices"
	"testing"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A saved plan names the type of each resource. The text of a remote run has only the address.
func TestResourcesThatHoldData(t *testing.T) {
	for _, row := range []struct {
		address, resourceType string
		want                  bool
	}{
		{"aws_db_instance.main", "aws_db_instance", true},
		{"module.db.google_sql_database_instance.this[0]", "google_sql_database_instance", true},
		{`module.site["a.b\"]"].module.files[1].azurerm_storage_account.this["x.y"]`, "azurerm_storage_account", true},
		{"aws_ssm_parameter.password", "aws_ssm_parameter", true},
		{"aws_route53_zone.main", "aws_route53_zone", true},
		{"helm_release.db", "helm_release", true},
		{"kubernetes_secret.login", "kubernetes_secret", true},
		{"aws_rds_cluster.main", "aws_rds_cluster", true},
		{"awscc_s3_bucket.main", "awscc_s3_bucket", true},
		{"azapi_resource.unreadable", "azapi_resource", true},
		{"aws_instance.db", "aws_instance", true},
		{"awscc_ec2_instance.db", "awscc_ec2_instance", true},
		{"azurerm_linux_virtual_machine.db", "azurerm_linux_virtual_machine", true},
		{"google_compute_instance.db", "google_compute_instance", true},
		{"aws_launch_template.web", "aws_launch_template", false},
		{"aws_autoscaling_group.web", "aws_autoscaling_group", false},
		{"azurerm_linux_virtual_machine_scale_set.web", "azurerm_linux_virtual_machine_scale_set", false},
		{"google_compute_instance_template.web", "google_compute_instance_template", false},
		{"aws_rds_cluster_instance.reader[1]", "aws_rds_cluster_instance", false},
		{"aws_docdb_cluster_instance.reader", "aws_docdb_cluster_instance", false},
		{"aws_neptune_cluster_instance.reader", "aws_neptune_cluster_instance", false},
		{"awscc_s3_bucket_policy.main", "awscc_s3_bucket_policy", false},
		{"azapi_update_resource.settings", "azapi_update_resource", false},
		{"aws_route53_record.www", "aws_route53_record", false},
		{"aws_secretsmanager_secret_version.rotated", "aws_secretsmanager_secret_version", false},
		{"aws_s3_bucket_policy.main", "aws_s3_bucket_policy", false},
		{"digitalocean_database_cluster.a", "digitalocean_database_cluster", true},
		{"mongodbatlas_advanced_cluster.a", "mongodbatlas_advanced_cluster", true},
		{"hcloud_volume.a", "hcloud_volume", true},
		{"hcloud_server.a", "hcloud_server", true},
		{"cloudflare_d1_database.a", "cloudflare_d1_database", true},
		{"snowflake_table.a", "snowflake_table", true},
		{"oci_objectstorage_bucket.a", "oci_objectstorage_bucket", true},
		{"oci_database_db_system.a", "oci_database_db_system", true},
		{"oci_mysql_mysql_db_system.a", "oci_mysql_mysql_db_system", true},
		{"openstack_blockstorage_volume_v3.a", "openstack_blockstorage_volume_v3", true},
		{"vsphere_virtual_machine.a", "vsphere_virtual_machine", true},
		{"github_repository.a", "github_repository", true},
		{"hcloud_volume_attachment.a", "hcloud_volume_attachment", false},
		{"oci_core_route_table.a", "oci_core_route_table", false},
		{"github_team_repository.a", "github_team_repository", false},
		{"auth0_resource_server.a", "auth0_resource_server", false},
		{"argocd_repository.a", "argocd_repository", false},
		{"aws_ecs_cluster.a", "aws_ecs_cluster", false},
		{"postgresql_server.a", "postgresql_server", false},
		{"module.aws_s3_bucket.terraform_data.aws_s3_bucket", "terraform_data", false},
	} {
		deletion := &tfjson.ResourceChange{Address: row.address, Type: row.resourceType, Change: &tfjson.Change{Actions: tfjson.Actions{tfjson.ActionDelete}}}
		remote := &Plan{Changes: driver.Changes{Resources: []driver.ResourceChange{{Address: row.address, Action: "destroy"}}}}
		resources := slices.Concat(resourcesOf(deletion, document.NewMap()), remote.ListedResources())
		if len(resources) != 2 {
			t.Fatalf("%s: want one resource of each plan, got %v", row.address, resources)
		}
		for _, r := range resources {
			if r.Type != row.resourceType || r.HoldsData != row.want {
				t.Errorf("%s: want %s and %t, got %s and %t", row.address, row.resourceType, row.want, r.Type, r.HoldsData)
			}
		}
	}
}

func TestAttributesThatDecideAboutData(t *testing.T) {
	const account, role = `{"type": "Microsoft.Storage/storageAccounts@2025-01-01"}`, `{"type": "Microsoft.Authorization/roleAssignments@2022-04-01"}`
	for _, row := range []struct {
		resourceType, before, after string
		want                        bool
	}{
		{"azapi_resource", account, role, true},
		{"azapi_resource", role, account, false},
		{"azapi_resource", `{"type": "microsoft.resources/RESOURCEGROUPS@2021-04-01-preview"}`, "null", true},
		{"azapi_resource", `{"type": "Microsoft.ContainerService/managedClusters"}`, "null", true},
		{"azapi_resource", `{"type": "Microsoft.ContainerService/managedClusters/agentPools@2025-01-01"}`, "null", false},
		{"azapi_resource", `{"type": "Microsoft.Compute/virtualMachines@2024-07-01"}`, "null", true},
		{"azapi_resource", `{"type": "Microsoft.Compute/virtualMachineScaleSets@2024-07-01"}`, "null", false},
		{"azapi_resource", `{"type": ""}`, role, true},
		{"azapi_resource", `{"type": 1}`, role, true},
		{"azapi_resource", `{"type": "storage"}`, role, true},
		{"azapi_data_plane_resource", `{"type": "Microsoft.KeyVault/vaults/secrets@7.4"}`, "null", true},
		{"azapi_data_plane_resource", `{"type": "Microsoft.Search/searchServices/indexers@2024-07-01"}`, "null", false},
		{"awscc_rds_db_instance", `{"db_cluster_identifier": null}`, `{"db_cluster_identifier": "main"}`, true},
		{"awscc_rds_db_instance", `{"db_cluster_identifier": "main"}`, "null", false},
		{"terraform_data", account, "null", false},
	} {
		entry, err := document.DecodeLenient("plan.json", []byte(`{"change": {"before": `+row.before+`, "after": `+row.after+`}}`))
		if err != nil {
			t.Fatal(err)
		}
		replacement := &tfjson.ResourceChange{Type: row.resourceType, Change: &tfjson.Change{Actions: tfjson.Actions{tfjson.ActionDelete, tfjson.ActionCreate}}}
		if got := resourcesOf(replacement, entry)[0].HoldsData; got != row.want {
			t.Errorf("%s %s: want %t, got %t", row.resourceType, row.before, row.want, got)
		}
	}
}
