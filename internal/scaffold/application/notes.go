package application

// Reasons why a source gets no Unit.
const (
	noteOtherEnvironment = "is named after none of the environments, so it gets no Unit. " +
		"Add that one with --environments NAMES, assign it with --environments ROOT:NAME, or pass --exclude ROOT"
	noteFixture        = "is among tests, samples or extras, so no Unit deploys it. If one should, pass --environments ROOT:NAMES"
	noteHidden         = "is in a hidden directory, so no Unit deploys it. If one should, pass --environments ROOT:NAMES, and otherwise --exclude ROOT"
	noteNoWorkload     = "has no workload, so no Unit deploys it. If one should, use create unit with --kind " + manifestsKind
	noteTemplate       = "is a template of manifests, so no Unit deploys it. Rename it to .yaml and replace all its variables except the images, or pass --exclude ROOT"
	noteUnreadable     = "cannot be read, so it gets no Unit. Correct it, or pass --exclude ROOT"
	notePublishedChart = "deploys a chart from outside the repository, which gets no Unit. Keep that step, or write a " + releaseKind +
		" Unit with its chart, releaseName and values"
	noteHelmfile = "gets no Unit, because a helmfile defines its releases. Write a " + releaseKind + " Unit for each of them: " +
		"see docs/guides/helmfile-and-flux.md"
	// noteSameObjects takes the environments.
	noteSameObjects = "skipped, because %s would deploy the same objects to one cluster. " +
		"Separate the environments with --kube-context or, unless the manifests name the namespace, with --namespace, as in 'NAME-{environment}'"
	// noteSameWorkload and noteSameImage follow a place that names the other source.
	noteSameWorkload = "gets no Unit, because the other source has the same workload. To use it instead, delete that one's Units and pass --exclude for it"
	noteSameImage    = "gets no Unit, because it seems to be another way to deploy the same image. To use it instead, " +
		"delete the other's Units and pass --exclude for it. To use both, pass --environments ROOT:NAMES"
	// noteCopyStack takes the name of a Stack.
	noteCopyStack = "gets no Unit, because other environments deploy the application through the Stack %s. Copy its document to this environment"
	// noteDependency takes a chart.
	noteDependency = "is installed as a dependency of %[1]s. For a release of its own, pass --exclude %[1]s or --environments ROOT:NAMES"
)

// Reasons why a Unit leaves out a file.
const (
	noteFileOfOtherEnvironment   = "is named after none of the environments, so it is left out. If it applies, add it to materialize.paths"
	noteInvalidManifest          = "is left out, because it is a template, a symbolic link or not a valid manifest"
	noteNoManifest               = "is left out, because it is no manifest or belongs to another tool. If kubectl applies it, add it to materialize.paths"
	noteControllerFile           = "is left out, because it configures Argo CD or Flux"
	noteRepeatedObject           = "is left out where another file of the Unit declares the same object. Check materialize.paths"
	noteUnusedValues             = "looks like a values file, but no Unit uses it. If it applies, add it to valuesFiles"
	noteValuesOfOtherEnvironment = noteUnusedValues + ", or its environment with --environments"
)

// Remarks on Units.
const (
	noteFileOfOneEnvironment = "is left out of all environments but the one in its name. Check materialize.paths"
	noteDistantValues        = "is assumed to hold values of the chart, because of its name and contents. Check valuesFiles"
	noteNoImage              = "matches no image of the repository, so it runs its default images. To connect one, add a fromArtifact reference to its Units"
	noteUnusedImage          = "is connected to no chart or manifests. " +
		"Add a fromArtifact reference to the Units that run it, or delete its own Units and pass --exclude with its path"
	noteMissingFiles   = "copies files that its build context lacks. Add the commands that create them to the Unit's prepare, or correct build.context"
	noteSecrets        = "has Secrets with values, which a deployment refuses. Move them out, or set allowSecrets in the Unit"
	noteUnsupported    = "has a remote base or helmCharts, which a deployment refuses. Commit their files, as kustomize localize does"
	noteTemplateSyntax = "has a variable in a name, a namespace or an image, which no Unit replaces"
	noteGuessedRelease = "the release is assumed to have the name of the chart. If helm list shows another name, " +
		"correct releaseName in the Units, or they install a second release"
	noteSameChartName = "has the name of another chart but seems to be another application, so its release gets another name. " +
		"Compare releaseName of both with helm list, or delete the Units of a mere copy and pass --exclude ROOT"
	noteBuildArguments = "a job seems to pass these build arguments, which the Unit lacks. Add them to build.args, and secrets to build.secrets"
	noteTestDirectory  = "is in a directory that is named like a test, but gets Units. If it is not deployed, delete them and pass --exclude ROOT"
	noteOwnNamespace   = "--namespace does not apply, because the manifests name their own"
	// noteGuessedImage takes a Dockerfile.
	noteGuessedImage = "is assumed to be the image of %s. If it is not, remove its fromArtifact references from the Units"
	// noteBuildInput takes the input and its remedy.
	noteBuildInput = "a job seems to build it with the input %s, which the Unit lacks. %s"
	// noteOtherRepository takes a Dockerfile, and noteNewOnDockerHub or "".
	noteOtherRepository = "names another repository than the one to which the image of %s will be pushed.%s " +
		"To keep the old one, set it in publish.targets of the image's Unit"
	noteNewOnDockerHub = " If that is new, Docker Hub would create it as a public one."
	// noteNoCounterpart takes the environments.
	noteNoCounterpart = "has no counterpart in %s, so the application gets no Unit there"
	// noteNoWorkloadIn takes an environment.
	noteNoWorkloadIn = "has no workload for %s, so it gets no Unit there"
	// noteSharedObject takes an object and the other source.
	noteSharedObject = "declares %s, as %s does, but only one Unit can own an object. Move it to one of them"
	// noteKept, noteStackKept and noteOtherKind take a flag, and the last also a kind.
	noteKept      = "--%s does not apply, because the Unit exists and differs. Edit it, or delete its file and run init again"
	noteStackKept = "--%s does not apply, because the Unit exists and differs. Edit its template, or the parameters of its environment"
	noteOtherKind = "--%s does not apply to a Unit of the kind %s"
)
