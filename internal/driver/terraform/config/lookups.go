package config

import (
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2/hclsyntax"
)

// withoutLookup lists the data sources whose results no deployment of another module changes: they describe the caller or the cloud, or
// only compute a value. A remote state is among them, because a plan gets its planned outputs.
var withoutLookup = []string{
	remoteState,
	"aws_availability_zones", "aws_caller_identity", "aws_default_tags", "aws_iam_policy_document", "aws_partition", "aws_region",
	"aws_service_principal", "azuread_client_config", "azurerm_client_config", "azurerm_subscription", "cloudinit_config",
	"google_client_config", "google_compute_zones", "google_iam_policy", "template_file",
}

// mayReadOutside reports whether a call reads a file whose path may be absolute. A producer may write that file.
func mayReadOutside(call *hclsyntax.FunctionCallExpr) bool {
	readsFile := strings.HasPrefix(call.Name, "file") || call.Name == "templatefile"
	if !readsFile || len(call.Args) == 0 {
		return false
	}
	if text, isText := call.Args[0].(*hclsyntax.TemplateExpr); isText {
		name := pathIn(text).Name
		isAbsolute := strings.HasPrefix(name, "/") || strings.HasPrefix(name, "~")
		isComputed := name == "" && !text.IsStringLiteral()
		return isAbsolute || isComputed
	}
	return !slices.Contains([]string{"path.module", "path.root", "path.cwd"}, nameOf(call.Args[0]))
}
