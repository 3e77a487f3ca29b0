package resource

// The parts that all Unit kinds share (docs/spec/a-documents.md, section 7; docs/spec/g-drivers.md, section 1.3).
var (
	authoredSource = named("source", object("Where the files of the Unit are, and which of them are its inputs.",
		requiredField("path", text(sourcePath),
			"Directory of the Unit, relative to the repository root. It is kept as written: ./net and net are different inputs."),
		optionalField("revision", text(objectID), "Commit of the source. Only in StackTemplates."),
		optionalField("inputs", list(text(sourcePath)),
			"Globs and paths, relative to path, of the files whose changes redeploy the Unit. Default: all files under path. An empty list selects none."),
		addedField("extraInputs", list(text(sourcePath)),
			"Globs and paths, relative to the repository root, of files outside path whose changes also redeploy the Unit."),
	))
	desiredSource = named("source", object("The exact source of the Unit.",
		requiredField("path", text(sourcePath), "Directory of the Unit, as authored."),
		requiredField("revision", text(objectID), "Commit that the source is taken from."),
		optionalField("driverVersion", anyInteger, "Version of the driver's behaviour that entered the input hash."),
		optionalField("inputHash", anyText, "Hash of the authored spec and the input files."),
		optionalField("inputs", anyTexts, "Inputs, as authored."),
		addedField("extraInputs", anyTexts, "Inputs outside path, as authored."),
	))
	resolvedInputsShape = named("resolvedInputs", object("Fingerprints of the documents that references were resolved from.",
		optionalField("promotions", table("", nil, anyText), "Blob ids of the promoted Units, by UNIT#POINTER."),
		optionalField("receipts", table("", nil, anyText), "Blob ids of Receipts, by Unit."),
		optionalField("artifacts", table("", nil, anyText), "Digests of artifacts, by UNIT/NAME."),
		optionalField("importedArtifacts", table("", nil, anyText), "Digests of artifacts that a Stack imported, by UNIT/NAME."),
		optionalField("importedArtifactEvidence", table("", nil, anyObject), "Evidence of imported artifacts, by UNIT/NAME."),
	))
	// materializedObject is a mapping of a desired document, where references have become values.
	materializedObject = named("resolved", &shape{kind: resolvedShape, doc: "A mapping in which all references have become values."})
	credentialProvider = named("credentialProvider", object("How registry credentials are found.",
		requiredField("type", oneOf("aws-ecr"), "aws-ecr: a login token of Amazon ECR, from the ambient AWS credentials.")))
)

// specSchemaField accepts and drops a "$schema" inside spec, as the Python implementation does.
var specSchemaField = field{name: schemaKey, shape: anyText, presence: dropped}

func authoredSourceField() field {
	return requiredField("source", authoredSource, "Where the files of the Unit are.")
}

func desiredSourceField() field {
	return requiredField("source", desiredSource, "The exact source of the Unit.")
}

func desiredInputsField() field {
	return optionalField("inputs", materializedObject, "Resolved inputs.")
}

func resolvedInputsField() field {
	return optionalField("resolvedInputs", resolvedInputsShape, "Fingerprints of the referenced documents; null if there are none.")
}

func providerField() field {
	return optionalField("credentialProvider", credentialProvider,
		"Provider of registry credentials. null uses the existing credentials.")
}
