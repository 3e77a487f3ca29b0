package resource

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// command describes the Unit kind Command (docs/spec/units.md).
var command = UnitKind{
	Kind: "Command", Driver: "command", DriverVersion: 1, added: true, TextValues: "/inputs", CanBeTest: true, OutputsField: "spec.observeOutputs",
	shapes: unitShapes{
		authored: commandSpec(authoredSource, unitBindings),
		desired:  commandSpec(desiredSource, materializedObject, resolvedInputsField()),
		result: shape.Object("The result of the apply command.",
			shape.Required("applied", shape.Object("",
				shape.Required("sourceRevision", shape.AnyText, "Commit of the files that ran, or an empty string without a source.")),
				"The applied source."),
			shape.Required("outputs", shape.AnyObject, "The observed outputs."),
		),
	},
	templates: []templatePlace{{path: []string{"inputs"}}},
	checkResult: func(spec *document.Node, pointer string, tokens []string) error {
		return checkObserved(pointer, tokens, spec.Get("observeOutputs").Strs())
	},
	Scaffold: Scaffold{HasSource: true, Spec: `  # Environment variables of the commands. A reference makes the Unit wait until its producer has been applied:
  #   PGHOST: {fromReceipt: {unit: db, pointer: /outputs/host}}
  inputs: {}
  # Shell commands that run in source.path. plan and verify exit with 0 for no changes and 2 for changes.
  commands:
    apply: sh apply.sh
    # plan: sh plan.sh
    # verify: sh verify.sh
    # destroy: sh destroy.sh
  # Fields of the JSON object in the file $GITOPSCTR_OUTPUTS to record, where other Units can read them.
  observeOutputs: []
  # For a database migration, which must not run an earlier version:
  # rollbackPolicy: skip
`},
}

func commandSpec(source, inputs *shape.Shape, tail ...shape.Field) *shape.Shape {
	script := shape.Text(NonEmptyRule)
	return unitSpec("Shell commands that run when their files or inputs change.", append([]shape.Field{
		specSchemaField,
		shape.Optional("source", source, "The files of the commands. Without it they run in an empty directory."),
		shape.Optional("inputs", inputs,
			"Environment variables of the commands. Null is passed as the empty string, and other values that are not strings as JSON."),
		shape.Required("commands", shape.Object("Scripts for sh -e.",
			shape.Required("apply", script, "Deploys the Unit. It may write a JSON object to the file $GITOPSCTR_OUTPUTS."),
			shape.Omitted("plan", script, "Previews apply without side effects. Exits with 0 for no changes and 2 for changes."),
			shape.Omitted("verify", script, "Checks for drift without side effects. Exits with 0 for no drift and 2 for drift."),
			shape.Omitted("destroy", script, "Runs when the Unit is deleted. Without it, the deletion runs nothing."),
		), "The commands, which run in source.path."),
		shape.Omitted("observeOutputs", &shape.Shape{Kind: shape.ListKind, Elem: shape.Text(NonEmptyRule), Unique: true},
			"Names of the outputs to record in the Receipt, where other Units can read them."),
		shape.Omitted("rollbackPolicy", shape.OneOf("apply", "skip"),
			"What a rollback does: apply the earlier version (the default), or skip the Unit and keep its last outputs."),
	}, append(tail, prepareField(), gitInRootField())...)...)
}
