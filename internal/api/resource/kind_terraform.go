package resource

import (
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// terraform describes the Unit kind Terraform (docs/spec/units.md).
var terraform = UnitKind{
	Kind: "Terraform", Driver: "terraform", DriverVersion: 2, OutputsField: "spec.terraform.observeOutputs", OutputsInState: true,
	shapes: unitShapes{
		authored: unitSpec("A Terraform or OpenTofu root module.",
			specSchemaField,
			authoredSourceField(),
			shape.Optional("terraform", terraformSettings(unitBindings), "How terraform runs."),
			shape.Optional("inputs", unitBindings,
				"Further references that the Unit depends on. They are recorded, not passed to terraform."),
			prepareField(),
			gitInRootField(),
		),
		desired: unitSpec("A Terraform or OpenTofu root module with resolved variables.",
			specSchemaField,
			desiredSourceField(),
			shape.Optional("terraform", terraformSettings(materializedObject), "How terraform runs."),
			desiredInputsField(),
			resolvedInputsField(),
			prepareField(),
			gitInRootField(),
		),
		result: shape.Object("What the apply left.",
			shape.Required("applied", shape.Object("",
				shape.Required("sourceRevision", shape.AnyText, "Commit of the applied source."),
				shape.Optional("path", shape.AnyText, "Directory of the applied module.")), "The applied configuration."),
			shape.Required("outputs", shape.AnyObject, "The observed outputs."),
		),
	},
	instructions: []shape.Field{existingField},
	templates:    []templatePlace{{path: []string{"terraform", "variables"}}, {path: []string{"inputs"}}},
	checkResult: func(spec *document.Node, pointer string, tokens []string) error {
		return checkObserved(pointer, tokens, spec.Path("terraform", "observeOutputs").Strs())
	},
	Scaffold: Scaffold{HasSource: true, Spec: `  terraform:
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

func terraformSettings(variables *shape.Shape) *shape.Shape {
	return shape.Object("How terraform runs.",
		shape.Optional("backend", shape.Table("Backend settings; each becomes one -backend-config=NAME=VALUE.", nil, shape.AnyScalar),
			"Settings of the state backend, passed at init. Required to deploy; may be empty."),
		shape.Optional("variables", variables, "Values of the input variables, passed in a file."),
		shape.Optional("observeOutputs", shape.AnyTexts,
			"Names of the outputs to record in the Receipt, where other Units can read them."),
		shape.Optional("checks", shape.List(shape.Object("A check that runs after apply.",
			shape.Required("type", shape.OneOf("http"), "http: a GET request that must succeed."),
			shape.Required("urlOutput", shape.AnyText, "The observed output that holds the URL."),
			shape.Default("path", shape.AnyText, document.NewString(""), "Text to append to the URL."))), "Checks that must pass after apply."),
		shape.Added("workspace", shape.Text(workspaceName), "The workspace to select. It is created on first use."),
		shape.Added("varFiles", shape.List(shape.Text(moduleRelativePath)),
			".tfvars or .tfvars.json files, relative to source.path. Later files override earlier ones, and variables override them all."),
		shape.Added("backendFiles", shape.List(shape.Text(moduleRelativePath)),
			"Files of backend settings, relative to source.path. Later files override earlier ones, and backend overrides them all."),
		shape.Added("tool", shape.OneOf("terraform", "opentofu"), "The program that runs this Unit."),
		shape.Added("version", shape.Text(toolVersion), "The exact version of the tool, downloaded if it is not on PATH. Requires tool."),
		shape.Added("terragrunt", shape.Object("How Terragrunt runs.",
			shape.Omitted("version", shape.Text(toolVersion), "The exact version of Terragrunt, downloaded if it is not on PATH."),
			shape.Added("unit", shape.Text(moduleRelativePath),
				"The directory that the terragrunt.stack.hcl in source.path generates for this Unit, such as .terragrunt-stack/db.")),
			"Runs the tool through Terragrunt; source.path is the directory with terragrunt.hcl or terragrunt.stack.hcl. May be empty."),
	)
}

// RunsTerragrunt reports whether a Unit's spec runs its tool through Terragrunt.
func RunsTerragrunt(spec *document.Node) bool { return !spec.Path("terraform", "terragrunt").IsNull() }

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
	workspaceName      = shape.Pattern(`^[A-Za-z0-9_][A-Za-z0-9_.~:@+=-]*$`, "a workspace name: letters, digits and the characters _.~:@+=-")
	moduleRelativePath = shape.Pattern(`^[^/\\][^\\]*$`, `a path relative to source.path, with "/" as separator`)
	toolVersion        = shape.Pattern(`^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.]+)?$`, "an exact version such as 1.11.4")
)
