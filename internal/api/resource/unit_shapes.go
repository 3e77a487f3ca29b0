package resource

import "github.com/gitopsctr/gitopsctr/internal/api/shape"

// The parts that all Unit kinds share.
var (
	authoredSource = shape.Named("source", shape.Object("Where the files of the Unit are, and which of them are its inputs.",
		shape.Required("path", shape.Text(rootedPath),
			"Directory of the Unit, relative to the repository root. It is kept as written: ./net and net are different inputs."),
		shape.Optional("revision", shape.Text(ObjectIDRule), "Commit of the source. Only in StackTemplates."),
		shape.Optional("inputs", shape.List(shape.Text(SourcePathRule)),
			"Globs and paths, relative to path, of the files whose changes redeploy the Unit. Default: all files under path. An empty list selects none."),
		shape.Added("extraInputs", shape.List(shape.Text(rootedPath)),
			"Globs and paths, relative to the repository root, of files outside path whose changes also redeploy the Unit."),
	))
	desiredSource = shape.Named("source", shape.Object("The exact source of the Unit.",
		shape.Required("path", shape.Text(SourcePathRule), "Directory of the Unit, as authored."),
		shape.Required("revision", shape.Text(ObjectIDRule), "Commit that the source is taken from."),
		shape.Optional("driverVersion", shape.AnyInteger, "Version of the driver's behaviour that entered the input hash."),
		shape.Optional("inputHash", shape.AnyText, "Hash of the authored spec and the input files."),
		shape.Optional("inputs", shape.AnyTexts, "Inputs, as authored."),
		shape.Added("extraInputs", shape.AnyTexts, "Inputs outside path, as authored."),
	))
	resolvedInputsShape = shape.Named("resolvedInputs", shape.Object("Fingerprints of the documents that references were resolved from.",
		shape.Optional("promotions", shape.Table("", nil, shape.AnyText), "Blob ids of the promoted Units, by UNIT#POINTER."),
		shape.Optional("receipts", shape.Table("", nil, shape.AnyText), "Blob ids of Receipts, by Unit."),
		shape.Optional("artifacts", shape.Table("", nil, shape.AnyText), "Digests of artifacts, by UNIT/NAME."),
		shape.Optional("importedArtifacts", shape.Table("", nil, shape.AnyText), "Digests of artifacts that a Stack imported, by UNIT/NAME."),
		shape.Optional("importedArtifactEvidence", shape.Table("", nil, shape.AnyObject), "Evidence of imported artifacts, by UNIT/NAME."),
		shape.Added("images", shape.Table("", nil, shape.AnyText), "Images that a field took in part or formatted, by the JSON Pointer of the field."),
		shape.Added("formats", shape.Table("", nil, shape.AnyText), "Digests of the formats of references, by the JSON Pointer of the field."),
	))
	// materializedObject is a mapping of a desired document, where references have become values.
	materializedObject = shape.Named("resolved", &shape.Shape{Kind: shape.ResolvedKind, Doc: "A mapping in which all references have become values."})
	credentialProvider = shape.Named("credentialProvider", shape.Object("How registry credentials are found.",
		shape.Required("type", shape.OneOf("aws-ecr"), "aws-ecr: a login token of Amazon ECR, from the ambient AWS credentials.")))
)

// specSchemaField accepts and drops a "$schema" inside spec, as the Python implementation does.
var specSchemaField = shape.Field{Name: shape.SchemaKey, Shape: shape.AnyText, Presence: shape.IsDropped}

func authoredSourceField() shape.Field {
	return shape.Required("source", authoredSource, "Where the files of the Unit are.")
}

func desiredSourceField() shape.Field {
	return shape.Required("source", desiredSource, "The exact source of the Unit.")
}

func desiredInputsField() shape.Field {
	return shape.Optional("inputs", materializedObject, "Resolved inputs.")
}

func resolvedInputsField() shape.Field {
	return shape.Optional("resolvedInputs", resolvedInputsShape, "Fingerprints of the referenced documents; null if there are none.")
}

func providerField() shape.Field {
	return shape.Optional("credentialProvider", credentialProvider,
		"Provider of registry credentials. null uses the existing credentials.")
}
