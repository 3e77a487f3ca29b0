package driver

import (
	"regexp"
	"strings"
)

// A NameClass is a class of names of variables and keys. It says whether the value under such a name may be a secret.
type NameClass int

// The classes overlap.
const (
	// SuspectName suggests a secret, which is enough to redact its value.
	SuspectName NameClass = iota
	// PasswordName leaves little doubt that the value is a secret itself, rather than its name or a setting. It implies SuspectName.
	PasswordName
	// SecretFieldName suggests a secret inside a value, such as AccountKey in a connection string or client-secret in JSON.
	SecretFieldName
	// KeyName stands for a secret if the team hides its value. Otherwise it may not, as PARTITION_KEY shows.
	KeyName
	// CollectionName is the key of a mapping whose entries are secrets under the names of their owners.
	CollectionName
	// SettingName describes a secret or its service, as secret_name and auth_domain do.
	SettingName
	// PublicName says that the value is public.
	PublicName
)

// nameRules has the rules of each class. The first rule that matches a name decides, and a name without one is not in the class.
//
//exhaustive:enforce
var nameRules = map[NameClass][]nameRule{
	SuspectName: {
		exclude(`_(FILE|PATH|DIR|URI|ENDPOINT|HOST|SOCK)$`),
		include(`HOOK.*_URL$`), // the addresses of hooks are secrets as a whole
		exclude(`_URL$`),
		include(`TOKEN|SECRET|PASSW|PASSPHRASE|CREDENTIAL|(API|PRIVATE|ACCESS)KEY|COOKIE|BEARER|AUTHORIZATION|WEBHOOK`),
		include(`CONNECTION_?STRING|CONN_?STR`),
		exclude(`^[_-]*PWD[_-]*$`), // the working directory
		include(`(^|[_-])(KEY|PASS|PAT|AUTH|JWT|DSN|PWD)([_-]|$)`),
	},
	PasswordName: {
		exclude(`PUBLIC`),
		include(`(PASSWORD|PASSWD|PASSPHRASE|SECRET|TOKEN|_PASS|_PWD|(API|ACCESS|SECRET|PRIVATE)_KEY)$`),
	},
	SecretFieldName: { // without separators
		include(`^(PWD|PASS|PASSWD|KEY|SIG|SIGNATURE|CODE|AUTH|JWT|SESSION|SESSIONID|SID|SAS)$`),
		include(`(PASSWORD|PASSPHRASE|SECRET|TOKEN|(API|ACCESS|ACCOUNT|PRIVATE|SECRET|SHARED)KEY|ACCESSSIGNATURE|CREDENTIALS?)$`),
	},
	KeyName:        {include(`(KEY|DSN|_PAT|HOOK|HOOK_URL)$`)},
	CollectionName: {include(`(PASSWORD|TOKEN|KEY|HOOK)S$`)},
	SettingName: {
		include(`(NAME|DOMAIN|HOST|USER|EMAIL|ISSUER|AUDIENCE|REGION|BUCKET|ALIAS|TYPE|TTL|(^|[_-])(ID|ARN)S?)$`),
		include(`(?-i)[a-z](Id|ID|Arn|ARN)s?$`),
	},
	PublicName: {include(`PUBLIC|PUBLISHABLE`)},
}

// separators removes the characters between the words of a field's name.
var separators = strings.NewReplacer("_", "", "-", "", ".", "", " ", "")

// Has reports whether a name belongs to the class.
func (c NameClass) Has(name string) bool {
	if c == SecretFieldName {
		name = separators.Replace(name)
	}
	for _, rule := range nameRules[c] {
		if rule.pattern.MatchString(name) {
			return rule.includes
		}
	}
	return false
}

// A nameRule includes or excludes the names that match a pattern, in any letter case.
type nameRule struct {
	pattern  *regexp.Regexp
	includes bool
}

func include(pattern string) nameRule { return nameRule{regexp.MustCompile("(?i)" + pattern), true} }
func exclude(pattern string) nameRule { return nameRule{regexp.MustCompile("(?i)" + pattern), false} }
