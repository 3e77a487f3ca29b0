package terraform

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// The texts of Azure follow the source of its backends, because no test runs those.
func TestExplain(t *testing.T) {
	t.Parallel()
	const (
		locking  = "Error: Error acquiring the state lock\n\nError message: "
		mismatch = "unexpected status 403 (403 This request is not authorized to perform this\noperation using this permission.) " +
			"with AuthorizationPermissionMismatch"
		s3Upload = "failed to upload state: operation error S3: PutObject, https response error\nStatusCode: 403, api error AccessDenied"
	)
	for name, c := range map[string]struct {
		output, fix     string
		effects, create bool
	}{
		"new state on Azure": {output: "Error: Error loading state: failed to lock azure state: executing request: " + mismatch, create: true,
			fix: "a state does not exist, and the identity lacks the role Storage Blob Data Contributor to create it"},
		"new state on Azure with OpenTofu": {create: true, fix: "a state does not exist",
			output: "Error loading state: failed to lock azure state: PUT https://a.test/b\nRESPONSE 403: 403\nERROR CODE: AuthorizationPermissionMismatch"},
		"another run creates the state on Azure": {output: "Error: Error loading state: failed to lock azure state: state blob is already locked"},
		"unreadable state on Azure": {output: "Error: Error loading state: executing request: " + mismatch,
			fix: "the identity lacks the role Storage Blob Data Reader:"},
		"lock on Azure": {output: locking + mismatch, fix: "the identity lacks the role Storage Blob Data Contributor to lock the state"},
		"keys of an Azure account": {fix: "the identity lacks the permission Microsoft.Storage/storageAccounts/listKeys/action:",
			output: "Error: retrieving key: unexpected status 403 (403 Forbidden) with error: AuthorizationFailed: The client 'a' does not have\n" +
				"authorization to perform action 'Microsoft.Storage/storageAccounts/listKeys/action' over scope"},
		"expired login on Azure": {output: "Error: AADSTS700024: Client assertion is not within its valid time range.", fix: "the login has expired:"},
		"lock on gcs": {fix: "the identity lacks the permission storage.objects.create to lock the state",
			output: locking + "writing \"gs://a/default.tflock\" failed: googleapi: Error 403: a does not\nhave storage.objects.create access to it."},
		"lock in DynamoDB": {fix: "the identity lacks the permission dynamodb:PutItem to lock the state",
			output: locking + "operation error DynamoDB: PutItem, api error AccessDeniedException: User: a is not authorized to\nperform: dynamodb:PutItem on"},
		"lock of an HTTP backend": {output: locking + "HTTP remote state endpoint invalid auth", fix: "the identity lacks the permission to lock the state"},
		"held lock": {fix: "another run holds the state's lock",
			output: locking + "operation error S3: PutObject, https response error StatusCode: 412\nLock Info:\n  ID:        403\n"},
		"new workspace on s3 without locking": {output: "Error: " + s3Upload, create: true, fix: "a state does not exist"},
		"an apply cannot store its state": {output: "Error: Failed to save state\n\n" + s3Upload, effects: true,
			fix: "the identity lacks the permission s3:PutObject:"},
		"refresh": {output: "Error: reading VPC: api error UnauthorizedOperation: User: a is not authorized to perform: ec2:DescribeVpcs because",
			fix: "the identity lacks the permission ec2:DescribeVpcs:"},
		"expired login of a provider": {output: "Error: creating VPC: api error RequestExpired: Request has expired.", fix: "the login has expired:"},
		"state pull in colour":        {output: "\x1b[31mFailed to load state: " + s3Upload + "\x1b[0m", create: true, fix: "a state does not exist"},
		"a teardown that forgets": {output: "Error: Destroy was successful but left behind forgotten instances\n\nAs requested", effects: true,
			fix: "only the forgotten resources remain"},
		"a plan that quotes an error": {output: "  + pattern = \"ExpiredToken\"\n\nError: Invalid reference"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			err := new(cli).explain(&driver.Error{Op: "terraform"}, step{effects: c.effects}, c.output)
			explained, _ := errors.AsType[*driver.Error](err)
			if !strings.HasPrefix(explained.Fix, c.fix) || (c.fix == "" && explained.Fix != "") {
				t.Errorf("want a remedy that begins with %q, got %q", c.fix, explained.Fix)
			}
			if got := errors.Is(err, errCreationRefused); got != c.create {
				t.Errorf("want a refused creation: %t, got %t", c.create, got)
			}
		})
	}
}

func TestErrorNamesTheLockThatIsHeld(t *testing.T) {
	t.Parallel()
	const locking, info = "Error: Error acquiring the state lock\n\nError message: ", "\nLock Info:\n  ID:        described-1\n  Path:      a\n"
	for name, c := range map[string]struct{ output, want string }{
		"s3":                        {locking + "StatusCode: 412" + info, "described-1"},
		"http":                      {locking + "HTTP remote state already locked:\nID=held-2" + info, "held-2"},
		"http with an invalid body": {locking + "HTTP remote state already locked, failed to unmarshal body" + info, ""},
		"HCP":                       {locking + `workspace already locked (lock ID: "acme/app")`, "acme/app"},
		"a refused lock":            {locking + "AccessDenied" + info, ""},
		"a lock that stays":         {"Error: Error releasing the state lock\n\nError message: ExpiredToken" + info, "described-1"},
		"another error":             {"Error: Invalid reference" + info, ""},
	} {
		if got := remedy.StateLockOf(new(cli).explain(&driver.Error{Op: "terraform"}, step{}, c.output)); got != c.want {
			t.Errorf("%s: want the lock %q, got %q", name, c.want, got)
		}
	}
}

func TestLockIsClaimedOnlyOnEvidence(t *testing.T) {
	t.Parallel()
	const info, manually = "\nLock Info:\n  ID:        described-1\n  Path:      a\n", "remove the lock manually"
	// removal ends the remedy, and is "" if no lock is held.
	for name, c := range map[string]struct{ backend, message, removal string }{
		"a missing table":     {"s3", "operation error DynamoDB: PutItem, https response error StatusCode: 400, ResourceNotFoundException", ""},
		"an unreachable host": {"gcs", `writing "gs://a/default.tflock" failed: dial tcp 127.0.0.1:412: connection refused`, ""},
		"a server error":      {"http", "Unexpected HTTP response code 500", ""},
		"a failed query":      {"pg", `pq: relation "states" does not exist` + info, ""},

		"only a description":    {"consul", info, "force-unlock -force described-1"},
		"an item in DynamoDB":   {"s3", "StatusCode: 400, ConditionalCheckFailedException: The conditional request failed", manually},
		"an object in S3":       {"s3", "operation error S3: PutObject, https response error StatusCode:\n412", manually},
		"an object in gcs":      {"gcs", `writing "gs://a/default.tflock" failed: googleapi: Error 412: conditionNotMet`, manually},
		"a lease on Azure":      {"azurerm", "state blob is already locked\nblob metadata \"terraformlockid\" was empty", manually},
		"a local file":          {"local", "resource temporarily unavailable", manually},
		"an answer without IDs": {"http", "HTTP remote state already locked, failed to unmarshal body" + info, manually},
		"a session of pg":       {"pg", "Workspace is already locked: default" + info, "end the database session that holds the lock"},
	} {
		err := (&cli{backend: c.backend}).explain(&driver.Error{Op: "terraform"}, step{}, "Error: Error acquiring the state lock\n\nError message: "+c.message)
		explained, _ := errors.AsType[*driver.Error](err)
		held := c.removal != ""
		if errors.Is(err, errLocked) != held || (explained.Fix != "") != held || !strings.HasSuffix(explained.Error(), c.removal) {
			t.Errorf("%s: want a held lock: %t, with the remedy %q, got %q", name, held, c.removal, explained)
		}
		if id := remedy.StateLockOf(err); id != "" && !strings.HasSuffix(c.removal, id) {
			t.Errorf("%s: want no ID, got %s", name, id)
		}
	}
}

func TestOnlyAPlainStateCanBePushed(t *testing.T) {
	t.Parallel()
	for content, want := range map[string]bool{`{"serial": 2, "resources": []}`: true, `{"serial": 2, "encrypted_data": "AAAA"}`: false, `{"serial`: false} {
		c := &cli{dir: t.TempDir()}
		path := filepath.Join(c.dir, erroredState)
		if err := os.WriteFile(path, []byte(content), privateFile); err != nil {
			t.Fatal(err)
		}
		if got := c.identifyState(path).Digest != ""; got != want {
			t.Errorf("%s: want a digest: %t, got %t", content, want, got)
		}
	}
}
