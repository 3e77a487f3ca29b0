package terraform

import (
	"errors"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// The causes that explain finds in the output of a failed command.
var (
	// errCreationRefused marks a command that tried to create a state, and was refused. It does not prove that the state is missing;
	// see cli.confirmMissing.
	errCreationRefused = errors.New("the identity may not create the state")
	// errUnlistedWorkspace marks an init whose workspace is not among those that the backend listed.
	errUnlistedWorkspace = errors.New("the workspace does not exist")
	// errLocked marks a command that could not lock the state, because it is locked already.
	errLocked = errors.New("the state is locked")
)

// These match the errors of backends and providers, with all white space reduced to single spaces.
var (
	expiredLogin = regexp.MustCompile(`(?i)\b(ExpiredToken|RequestExpired|ExpiredAuthenticationToken|AADSTS(700024|70043|700082)\b|` +
		`token (included in the request )?(has|is) expired|is stale to sign-in)`)
	// rejectedToken is Google's answer to an expired access token, and also to a wrong one.
	rejectedToken = regexp.MustCompile(`googleapi: (Error|got HTTP response code) 401\b`)
	refusal       = regexp.MustCompile(`(?i)(StatusCode[:=] ?|Error |status |RESPONSE |response code )403\b|AccessDenied|` +
		`is forbidden|not authorized to perform|permission denied|endpoint invalid auth`)
	// namedPermission matches the permission in a refusal of AWS, Google Cloud or Azure Resource Manager.
	namedPermission = regexp.MustCompile(`not authorized to perform: ([\w-]+:\w+)|does not have ([a-z]+(?:\.\w+)+) access|` +
		`(?:Permission|Required) '([a-z]+(?:\.\w+)+)'|authorization to perform action '([\w./]+)'`)
	refusedS3Operation = regexp.MustCompile(`operation error S3: (\w+), https response error StatusCode: 403\b`)
	// stateCreation matches the failure of a backend to lock or write a state. Only an apply writes one that exists.
	stateCreation     = regexp.MustCompile(`failed to lock (s3|azure) state|failed to upload state|writing "gs://[^"]+\.tflock" failed`)
	unlistedWorkspace = regexp.MustCompile(`Currently selected workspace "[^"]+" does not exist`)
	// lockConflict matches the answer of a backend that has a lock, which it may be unable to describe. Most backends say so. The others
	// refuse a conditional write, a lease or a file lock.
	lockConflict = regexp.MustCompile(`(?i)already locked|lock file \S+ exists|Condition(al)?CheckFail|ConditionalRequestConflict|` +
		`(StatusCode: |Status Code: |Error )412\b|LeaseAlreadyPresent|resource temporarily unavailable`)
)

var (
	// decoration matches the colours and the border of a command that runs without -no-color.
	decoration = regexp.MustCompile(`\x1b\[[0-9;]*m|│`)
	// errorStart matches the first line of an error. Plain errors, such as those of "state pull", have no common prefix.
	errorStart = regexp.MustCompile(`(?m)^\W*(Error|Failed)\b`)
	// lockInfoID matches the ID in the tool's description of a lock, and lockMessageID that in the error of the backend http or of HCP.
	lockInfoID    = regexp.MustCompile(`(?m)^[^\w\n]*ID:[ \t]+(` + lockIDPattern + `)\s*$`)
	lockMessageID = regexp.MustCompile(`(?:already locked: ID=|\(lock ID: ")(` + lockIDPattern + `)`)
)

// lockIDPattern covers UUIDs, the generation numbers of gcs and the workspace names of HCP. An ID cannot be taken for a flag.
const lockIDPattern = `[0-9A-Za-z][\w./-]*`

// s3Permissions holds the permissions of the S3 operations that need one of another name.
var s3Permissions = map[string]string{
	"HeadObject":    "s3:GetObject, or s3:ListBucket if the object does not exist",
	"ListObjects":   "s3:ListBucket",
	"ListObjectsV2": "s3:ListBucket",
}

// explain adds a remedy to the error of a step that was refused, had an expired login, found the state locked or forgot resources.
func (c *cli) explain(err error, st step, output string) error {
	failure, ok := errors.AsType[*driver.Error](err)
	output = decoration.ReplaceAllString(output, "")
	start := errorStart.FindStringIndex(output) // the plan before it may quote policies
	if !ok || start == nil {
		return err
	}
	output = output[start[0]:]
	text := strings.Join(strings.Fields(output), " ")
	refused := refusal.MatchString(text)
	locking := strings.Contains(text, "Error acquiring the state lock")
	creating := !locking && !st.effects && stateCreation.MatchString(text)
	permission := missingPermission(text, locking || creating || st.effects)
	id := c.lockIDIn(output)
	held := id != "" || lockConflict.MatchString(text) // the tool has one heading for all failures to lock, such as a missing table

	explained := *failure
	if _, release, kept := strings.Cut(output, "Error releasing the state lock"); kept {
		explained.Remedies = c.unlocking(c.lockIDIn(release))
	}
	switch {
	case expiredLogin.MatchString(text):
		explained.Fix = "the login has expired: log in again, or give the job a longer session"
	case rejectedToken.MatchString(text):
		explained.Fix = "the login has expired or is invalid: log in again, or give the job a longer session"
	case refused && creating:
		explained.Err = errors.Join(failure.Err, errCreationRefused)
		explained.Fix = creationRemedy(text, permission)
	case refused && locking:
		explained.Fix = lacks(permission) + " to lock the state: use the identity that deploys, or grant it"
	case refused && permission != "":
		explained.Fix = lacks(permission) + ": grant it, or use another identity"
	case locking && held:
		explained.Err = errors.Join(failure.Err, errLocked)
		explained.Fix = c.lockAdvice(id)
		explained.Remedies = c.unlocking(id)
	case unlistedWorkspace.MatchString(text):
		explained.Err = errors.Join(failure.Err, errUnlistedWorkspace)
	case strings.Contains(text, "Destroy was successful but left behind forgotten instances"): // OpenTofu 1.12 has stored the empty state
		explained.Fix = "only the forgotten resources remain: run again to finish the teardown; " +
			"to accept them at once, set TF_CLI_ARGS_destroy=-suppress-forget-errors"
	case explained.Remedies == nil:
		return err
	}
	return &explained
}

// gitRefusal matches the failure of Git to log in while the tool or Terragrunt downloads a source. GitHub and GitLab report a private
// repository that the credentials do not cover as missing.
var gitRefusal = regexp.MustCompile(`(?i)git exited with 128:.*(could not read (Username|Password)|Authentication failed|Permission denied \(|` +
	`returned error: 40[13]|Repository not found|or you don't have permission)`)

// explainDownload adds a remedy to the error of an operation in which Git was refused a module or another source.
func explainDownload(err error) error {
	failure, ok := errors.AsType[*driver.Error](err)
	if !ok || failure.Fix != "" {
		return err
	}
	if text := strings.Fields(decoration.ReplaceAllString(failure.Tail, "")); gitRefusal.MatchString(strings.Join(text, " ")) {
		failure.Fix = "Git has no credentials for that repository: see docs/guides/runners.md#private-modules"
	}
	return err
}

// missingPermission returns the permission or role that a refused request lacked, or "" if that is unknown. writes reports that the step
// had to write the state or its lock.
func missingPermission(text string, writes bool) string {
	if m := namedPermission.FindStringSubmatch(text); m != nil {
		return "the permission " + strings.Join(m[1:], "") // only one group matches
	}
	if m := refusedS3Operation.FindStringSubmatch(text); m != nil {
		if permission, differs := s3Permissions[m[1]]; differs {
			return "the permission " + permission
		}
		if strings.HasSuffix(m[1], "Object") {
			return "the permission s3:" + m[1]
		}
		return "the permission for the S3 operation " + m[1]
	}
	switch azureStorage := strings.Contains(text, "AuthorizationPermissionMismatch"); { // it names no permission
	case azureStorage && writes:
		return "the role Storage Blob Data Contributor"
	case azureStorage:
		return "the role Storage Blob Data Reader"
	}
	return ""
}

// lacks begins a remedy with a result of missingPermission.
func lacks(permission string) string {
	if permission == "" {
		return "the identity lacks the permission"
	}
	return "the identity lacks " + permission
}

// creationRemedy explains why a backend tried to create a state. The backend s3 also does so if it may not list the workspaces.
func creationRemedy(text, permission string) string {
	if strings.Contains(text, "failed to lock s3 state") {
		return "either the workspace does not exist and " + lacks(permission) + " to create it, " +
			"or it exists and the identity lacks the permission s3:ListBucket to find it"
	}
	return "a state does not exist, and " + lacks(permission) + " to create it: " +
		"if its Unit was deployed before, restore the state or correct the backend settings"
}

// lockIDIn returns the ID of the lock that an error of the tool describes, or "". The backends http and pg describe the tool's own failed
// attempt instead. Only http has the right ID in its message.
func (c *cli) lockIDIn(output string) string {
	text := strings.Join(strings.Fields(output), " ")
	if m := lockMessageID.FindStringSubmatch(text); m != nil {
		return m[1]
	}
	describesAttempt := c.backend == "pg" || strings.Contains(text, "HTTP remote state")
	if m := lockInfoID.FindStringSubmatch(output); m != nil && !describesAttempt {
		return m[1]
	}
	return ""
}

// unlocking returns the remedy that removes a lock, or nil if its ID is unknown.
func (c *cli) unlocking(id string) []remedy.Remedy {
	if id == "" {
		return nil
	}
	unlock := c.unit.Remedy(remedy.UnlockState)
	unlock.ID = id
	return []remedy.Remedy{unlock}
}

// endSession is the remedy for a lock of the backend pg. Its force-unlock succeeds, but removes nothing.
const endSession = "end the database session that holds the lock"

// lockAdvice returns the Fix for a lock. If its ID is known, the remedy of unlocking follows.
func (c *cli) lockAdvice(id string) string {
	const wait = "another run holds the state's lock: run again when it has ended"
	switch {
	case id != "":
		return wait
	case c.backend == "pg":
		return wait + "; if none is running, " + endSession
	}
	return wait + "; if none is running, remove the lock manually"
}
