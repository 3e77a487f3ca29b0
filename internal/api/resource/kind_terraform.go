package resource

import (
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// terraform is the kind of docs/spec/g-drivers.md, section 2.
var terraform = UnitKind{
	Kind: "Terraform", Driver: "terraform", DriverVersion: 2,
	shapes: unitShapes{
		authored: unitSpec("A Terraform or OpenTofu root module.",
			specSchemaField,
			authoredSourceField(),
			optionalField("terraform", terraformSettings(unitBindings), "How terraform runs."),
			optionalField("inputs", unitBindings,
				"Further references that the Unit depends on. They are recorded, not passed to terraform."),
			prepareField(),
		),
		desired: unitSpec("A Terraform or OpenTofu root module with resolved variables.",
			specSchemaField,
			desiredSourceField(),
			optionalField("terraform", terraformSettings(materializedObject), "How terraform runs."),
			desiredInputsField(),
			resolvedInputsField(),
			prepareField(),
		),
		result: object("What the apply left.",
			requiredField("applied", object("",
				requiredField("sourceRevision", anyText, "Commit of the applied source."),
				optionalField("path", anyText, "Directory of the applied module.")), "The applied configuration."),
			requiredField("outputs", anyObject, "The observed outputs."),
		),
	},
	templates: []templatePlace{{path: []string{"terraform", "variables"}}, {path: []string{"inputs"}}},
	checkResult: func(spec *document.Node, pointer string, tokens []string) error {
		if tokens[0] != "outputs" {
			return nil
		}
		return declared(pointer, tokens, spec.Path("terraform", "observeOutputs").Strs(),
			"the Unit does not observe this output; its observeOutputs are")
	},
	Scaffold: Scaffold{Inputs: "**/*", Spec: `  terraform:
    # Settings of the backend that the Terraform source declares; each becomes one -backend-config of terraform init.
    # Every Unit needs a state of its own: bucket: my-terraform-state, key: NAME.tfstate
    backend: {}
    # Values of input variables. A reference makes the Unit wait until its producer has been applied:
    #   environment:
    #     fromEnvironment: {pointer: /name}
    #   network_id:
    #     fromReceipt: {unit: network, pointer: /outputs/network_id}
    variables: {}
    # Outputs to record, where other Units can read them.
    observeOutputs: []
    # Optional. File paths are relative to source.path.
    # workspace: staging
    # varFiles: [staging.tfvars]
    # backendFiles: [staging.tfbackend]
    # tool: opentofu
    # version: 1.11.5
  # Commands that build files which the module reads:
  # prepare: [make lambda.zip]
`},
}

func terraformSettings(variables *shape) *shape {
	return object("How terraform runs.",
		optionalField("backend", table("Backend settings; each becomes one -backend-config=NAME=VALUE.", nil, anyScalar),
			"Settings of the state backend, passed at init. Required to deploy; may be empty."),
		optionalField("variables", variables, "Values of the input variables, passed in a file. Required to deploy; may be empty."),
		optionalField("observeOutputs", anyTexts, "Names of the outputs to record in the Receipt, where other Units can read them. Required to deploy; may be empty."),
		optionalField("checks", list(object("A check that runs after apply.",
			requiredField("type", oneOf("http"), "http: a GET request that must succeed."),
			requiredField("urlOutput", anyText, "The observed output that holds the URL."),
			defaultField("path", anyText, document.NewString(""), "Text to append to the URL."))), "Checks that must pass after apply."),
		addedField("workspace", text(workspaceName), "The workspace to select. It is created on first use."),
		addedField("varFiles", list(text(moduleRelativePath)),
			".tfvars or .tfvars.json files, relative to source.path. Later files override earlier ones, and variables override them all."),
		addedField("backendFiles", list(text(moduleRelativePath)),
			"Files of backend settings, relative to source.path. Later files override earlier ones, and backend overrides them all."),
		addedField("tool", oneOf("terraform", "opentofu"), "The program that runs this Unit."),
		addedField("version", text(toolVersion), "The exact version of the tool, downloaded if it is not on PATH. Requires tool."),
		addedField("terragrunt", object("How Terragrunt runs.",
			omittedField("version", text(toolVersion), "The exact version of Terragrunt, downloaded if it is not on PATH."),
			addedField("unit", text(moduleRelativePath),
				"The directory that the terragrunt.stack.hcl in source.path generates for this Unit, such as .terragrunt-stack/db.")),
			"Runs the tool through Terragrunt; source.path is the directory with terragrunt.hcl or terragrunt.stack.hcl. May be empty."),
	)
}

// AppliedPath returns the directory that a Unit's spec deploys, which a Terraform Receipt records as applied.path. It is
// source.path, except for a unit that a Terragrunt stack generates.
func AppliedPath(spec *document.Node) string {
	dir := spec.Path("source", "path").Str()
	if unit := spec.Path("terraform", "terragrunt", "unit").Str(); unit != "" {
		return path.Join(dir, unit)
	}
	return dir
}

var (
	workspaceName      = patternRule(`^[A-Za-z0-9_][A-Za-z0-9_.~:@+=-]*$`, "a workspace name: letters, digits and the characters _.~:@+=-")
	moduleRelativePath = patternRule(`^[^/\\][^\\]*$`, `a path relative to source.path, with "/" as separator`)
	toolVersion        = patternRule(`^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.]+)?$`, "an exact version such as 1.11.4")
)
