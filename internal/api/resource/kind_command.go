package resource

import "github.com/gitopsctr/gitopsctr/internal/api/document"

// command is the kind of docs/spec/command.md.
var command = UnitKind{
	Kind: "Command", Driver: "command", DriverVersion: 1, added: true,
	shapes: unitShapes{
		authored: commandSpec(authoredSource, unitBindings),
		desired:  commandSpec(desiredSource, materializedObject, resolvedInputsField()),
		result: object("The result of the apply command.",
			requiredField("applied", object("",
				requiredField("sourceRevision", anyText, "Commit of the files that ran, or an empty string without a source.")),
				"The applied source."),
			requiredField("outputs", anyObject, "The observed outputs."),
		),
	},
	templates: []templatePlace{{path: []string{"inputs"}}},
	checkResult: func(spec *document.Node, pointer string, tokens []string) error {
		if tokens[0] != "outputs" {
			return nil
		}
		return declared(pointer, tokens, spec.Get("observeOutputs").Strs(), "the Unit does not observe this output; its observeOutputs are")
	},
	Scaffold: Scaffold{Inputs: "**/*", Spec: `  # Environment variables of the commands. A reference makes the Unit wait until its producer has been applied:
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

func commandSpec(source, inputs *shape, tail ...field) *shape {
	script := text(nonEmpty)
	return unitSpec("Shell commands that run when their files or inputs change.", append([]field{
		specSchemaField,
		optionalField("source", source, "The files of the commands. Without it they run in an empty directory."),
		optionalField("inputs", inputs, "Environment variables of the commands. Values other than strings are passed as JSON."),
		requiredField("commands", object("Scripts for sh -e.",
			requiredField("apply", script, "Deploys the Unit. It may write a JSON object to the file $GITOPSCTR_OUTPUTS."),
			omittedField("plan", script, "Previews apply without side effects. Exits with 0 for no changes and 2 for changes."),
			omittedField("verify", script, "Checks for drift without side effects. Exits with 0 for no drift and 2 for drift."),
			omittedField("destroy", script, "Runs when the Unit is deleted. Without it, the deletion runs nothing."),
		), "The commands, which run in source.path."),
		omittedField("observeOutputs", &shape{kind: listShape, elem: text(nonEmpty), unique: true},
			"Names of the outputs to record in the Receipt, where other Units can read them."),
		omittedField("rollbackPolicy", oneOf("apply", "skip"),
			"What a rollback does: apply the earlier version (the default), or skip the Unit and keep its last outputs."),
	}, append(tail, prepareField())...)...)
}
