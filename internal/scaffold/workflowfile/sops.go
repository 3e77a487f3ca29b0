package workflowfile

import (
	"bytes"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// ageKey is the variable from which sops reads an age key. All other variables that supply one start with agePrefix too.
const (
	agePrefix = "SOPS_AGE_"
	ageKey    = agePrefix + "KEY"
)

// These match the keys in the metadata of a SOPS file, in any of its formats.
var (
	ageRecipient = regexp.MustCompile(`recipient"?\s*[:=]\s*"?age1`)
	// managedKey matches a key of AWS, Google Cloud, Azure or Vault. An age key beside it is usually kept offline, for recovery.
	managedKey = regexp.MustCompile(`(?:arn|resource_id|vault_url|vault_address)"?\s*[:=]\s*"?(?:arn:|projects/|https?://)`)
)

// encryptedCandidates returns the files of the repository that a Unit with its source in dir decrypts if they are encrypted.
func encryptedCandidates(drivers driver.Registry, programs driver.Programs, dir string, u *resource.AuthoredUnit) (files []string) {
	for _, name := range drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec}).SettingFiles {
		files = append(files, path.Join(dir, name))
	}
	if programs.Decrypted != nil {
		files = append(files, programs.Decrypted()...)
	}
	return files
}

// needsOfSops returns the keys that a job needs for those of a Unit's files that are encrypted with SOPS.
func needsOfSops(tree fs.FS, files []string, u *resource.AuthoredUnit) (n Needs) {
	suppliesKey := func(variable document.Field) bool { return strings.HasPrefix(variable.Key, agePrefix) }
	if slices.ContainsFunc(slices.Concat(u.Spec.Get("secretEnv").Fields(), u.Spec.Get("env").Fields()), suppliesKey) {
		return n
	}
	for _, file := range files {
		data, _ := fs.ReadFile(tree, file) // validation reports a missing file
		switch {
		case driver.SopsFormatOf(file, data) == "":
		case ageRecipient.Match(data) && !managedKey.Match(data):
			n.Secrets = append(n.Secrets, ageKey)
		default:
			n.Logins = append(n.Logins, "access to a key of the SOPS file "+file)
		}
	}
	return n
}

var ageSecret = regexp.MustCompile(`secrets\.` + ageKey + `\b`)

// WithAgeKeyOf returns the workflow that updates an existing file. If that supplies the age key in its own way, the jobs do not get the
// secret, whose empty value would replace the key.
func (w Workflow) WithAgeKeyOf(existing []byte) Workflow {
	if ageSecret.Match(existing) || !bytes.Contains(existing, []byte(agePrefix)) {
		return w
	}
	w.Needs = maps.Clone(w.Needs)
	for name, needs := range w.Needs {
		needs.Secrets = slices.DeleteFunc(slices.Clone(needs.Secrets), func(variable string) bool { return variable == ageKey })
		w.Needs[name] = needs
	}
	return w
}
