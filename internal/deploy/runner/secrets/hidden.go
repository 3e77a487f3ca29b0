package secrets

import (
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Teams hide more than secrets: a workflow may take all its settings from secrets, SOPS encrypts every value of a file, and scripts mask
// account IDs. Outputs must be able to record those. This file selects the hidden values that they must not contain.

var (
	// publicValue matches an AWS account ID, an ARN and a public SSH key.
	publicValue = regexp.MustCompile(`^\s*(\d{12}|arn:\S+|(ssh|ecdsa|sk)-\S+ AAAA.*)\s*$`)
	// azureSubscription matches the account in the ID of a resource. Elsewhere, a UUID may be a token.
	azureSubscription = regexp.MustCompile(`(?i)/subscriptions/[0-9a-f-]{36}`)
	// assignedKey captures the key in a line of dotenv, INI or HCL.
	assignedKey = regexp.MustCompile(`^\s*(?:export\s+)?"?([\w.-]+)"?\s*=`)
)

// hidden returns the secrets among some values of a source that no Unit declares.
func hidden(source string, values ...string) (found []secret) {
	for _, value := range values {
		if !publicValue.MatchString(value) {
			found = append(found, secret{source: source, value: value, undeclared: true})
		}
	}
	return found
}

// namedSecrets returns the secrets in a hidden value with a name. isSecret reports that the name stands for a secret as a whole.
func namedSecrets(name, place, value string, isSecret bool) (found []secret) {
	if driver.PublicName.Has(name) {
		return nil
	}
	if isSecret {
		found = hidden("the value of "+name+place, value)
	}
	return append(found, hidden("a part of "+name+place, driver.SecretsInside(value)...)...)
}

// workflowSecrets returns the secrets in the job's variables that its workflow sets from the forge's secrets.
func workflowSecrets(job, names []string) (found []secret) {
	for _, name := range names {
		value, _ := driver.Lookup(job, name)
		found = append(found, namedSecrets(name, "", value, driver.KeyName.Has(name))...)
	}
	return found
}

// fileSecrets returns the secrets in the plaintext of a SOPS file that a tool decrypts.
func fileSecrets(file string, format driver.SopsFormat, plain []byte) (found []secret) {
	place := " in " + file
	if n := plainDocument(file, format, plain); n != nil {
		return entrySecrets("a value", place, n, false)
	}
	for line := range strings.Lines(string(plain)) {
		key := "a line"
		if m := assignedKey.FindStringSubmatch(line); m != nil {
			key = m[1]
		}
		for _, value := range assignedValues(line) {
			found = append(found, namedSecrets(key, place, value, namesSecret(key))...)
		}
	}
	return found
}

// entrySecrets returns the secrets in n, the value of a key. The items of a list count under the key of the list.
func entrySecrets(key, place string, n *document.Node, isSecret bool) (found []secret) {
	if n.Kind == document.String || n.Kind == document.Int {
		return namedSecrets(key, place, n.Text, isSecret)
	}
	for _, item := range n.Items() {
		found = append(found, entrySecrets(key, place, item, isSecret)...)
	}
	inCollection := isSecret && driver.CollectionName.Has(key) && !driver.PublicName.Has(key)
	for _, f := range n.Fields() {
		isEntry := inCollection && !driver.SettingName.Has(f.Key)
		found = append(found, entrySecrets(f.Key, place, f.Value, isEntry || namesSecret(f.Key))...)
	}
	return found
}

// namesSecret reports whether a key of an encrypted file suggests a secret.
func namesSecret(key string) bool {
	suggests := driver.SuspectName.Has(key) || driver.KeyName.Has(key) || driver.CollectionName.Has(key)
	return suggests && !driver.SettingName.Has(key)
}
