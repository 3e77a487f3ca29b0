package config

// withoutLookup lists the data sources whose results no deployment of another module changes: they describe the caller or the cloud, or
// only compute a value. A remote state is among them, because a plan gets its planned outputs.
var withoutLookup = []string{
	remoteState,
	"aws_availability_zones", "aws_caller_identity", "aws_default_tags", "aws_iam_policy_document", "aws_partition", "aws_region",
	"aws_service_principal", "azuread_client_config", "azurerm_client_config", "azurerm_subscription", "cloudinit_config",
	"google_client_config", "google_compute_zones", "google_iam_policy", "template_file",
}
