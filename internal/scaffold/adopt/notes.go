package adopt

// Reasons to skip a root or an instance.
const (
	askUnreadable = "skipped, because it cannot be read as Terraform. Run terraform validate there, or pass --exclude ROOT"
	askLocalState = "skipped, because the state is a file in the working directory. " +
		"Move it to a remote backend (terraform init -migrate-state), or pass --exclude ROOT"
	askBackend = "skipped, because the backend settings are incomplete. " +
		"Pass --backend-config [ROOT:]KEY=VALUE or --backend-config [ROOT:]FILE"
	askBackendFile = "root skipped, because it is unclear whether this backend file applies. " +
		"Pass --backend-config ROOT:FILE, or --backend-config ROOT: for none"
	askWorkspace = "skipped, because the workspace is unknown (see terraform workspace list). " +
		"Pass --workspace [ROOT:]NAME, for example --workspace '{environment}' --environments dev,prod, or --workspace default"
	askSharedState = "skipped, because several Units would share one state. " +
		"Separate them with --workspace '[ROOT:]{environment}' or --backend-config, or pass --environments ROOT:NAME or --exclude ROOT"
	askVarFile = "root skipped, because it is unclear whether this var file applies. " +
		"Pass --var-file ROOT:FILE for each file that does, or --var-file ROOT: for none"
	askMissingFile = "root skipped, because this file is missing or malformed. " +
		"Correct it, or limit the flag to other roots with ROOT: or ROOT@ENVIRONMENT:"
	askHidden           = "skipped, because it is in a hidden directory. Pass --environments ROOT:NAMES, or --exclude ROOT"
	askProducer         = "skipped, because it depends on a skipped root"
	askPossibleProducer = "skipped, because it reads a remote state that may belong to a skipped root. " +
		"Answer the other questions first, or pass --remote-state ROOT:PRODUCER, or --remote-state ROOT: for none"
)

// Remarks on Units that are written.
const (
	rotation = "A changed TF_VAR_ value does not trigger a run: after rotating one, run gitopsctr reconcile --unit NAME --reapply"

	noteMissingVariable = "required variables have no value. " +
		"Pass --var [ROOT:]NAME=VALUE, edit the Unit, or set TF_VAR_NAME in the job. " + rotation
	noteSecretVariable      = "sensitive variables are kept out of Git. Set TF_VAR_NAME in the job. " + rotation
	noteEnvironmentVariable = "this variable is assumed to be the name of the environment. Override it with --var [ROOT:]NAME=VALUE"
	noteAssumedFile         = "assumed to apply because of its name and contents. " +
		"Check varFiles and backendFiles in the Units, or replace them with --var-file ROOT: --var-file ROOT:FILE or with --backend-config"
	noteUnusedFile       = "not used by any Unit of the root that it belongs to. Add its environment with --environments ROOT:NAMES"
	noteDefaultWorkspace = "backend files select the state, so the default workspace is assumed. Override it with --workspace [ROOT:]NAME"
	noteMapWorkspaces    = "the workspaces are assumed to be the keys of the map that terraform.workspace indexes. " +
		"Compare them with terraform workspace list, or pass --workspace and --environments"
	noteAssumedEnvironments = "only shared var files suggest these environments. " +
		"If the root is not deployed in all of them, pass --environments ROOT:NAMES"
	noteFallback = "nothing names an environment, so the one of --environment is used. " +
		"Choose another with --environments ROOT:NAME"
	noteParallelTrees = "these directories contain the same roots. If they are environments, pass --environments with their names"
	noteUnknownState  = "reads a remote state that could not be matched to a Unit, so it has no dependency on it. " +
		"If the producer is in this repository, pass --remote-state ROOT:PRODUCER"
	noteOtherEnvironment = "depends on a Unit of another environment without reading a value, so the order is not enforced. " +
		"Converge that environment first, or pass --remote-state ROOT:PRODUCER"
	noteCycle = "this dependency is left out, because it would close a cycle"
)
