package action

import (
	"strings"
	"testing"
)

// A selecting input that is misspelt would otherwise select everything.
func TestMisspeltInputsAreNotIgnored(t *testing.T) {
	t.Parallel()
	for entry, want := range map[string]string{
		"INPUT_UNTIS=web":              `did you mean "unit"`,
		"INPUT_PARTITON=core":          `did you mean "partition"`,
		"INPUT_ENVIRONMENTT=dev":       `did you mean "environment"`,
		"INPUT_ROLLBACK_REVISION=x":    `did you mean "rollback-revision"`,
		"INPUT_SERVICE=orders":         `did you mean "services"`,
		"INPUT_SERVICES=orders":        "",
		"INPUT_SERVICE_URL=x":          "",
		"INPUT_UNITS=web":              "",
		"INPUT_UNTIS=":                 "",
		"INPUT_GITHUB-TOKEN=x":         "",
		"INPUT_GITHUB-TOKN=x":          "",
		"INPUT_RELEASE_CANDIDATE_TAG=": "",
		"INPUT_BUILD_NUMBER=7":         "",
		"UNTIS=web":                    "",

		"INPUT_TERRAFORM_VERSION=1.9.8":   `did you mean "terraform-version"`,
		"INPUT_OPENTOFU_VERSION=1.9.0":    `did you mean "opentofu-version"`,
		"INPUT_TOFU_VERSION=1.9.0":        `did you mean "opentofu-version"`,
		"INPUT_TERRAGRUNT_VERSION=0.99.0": "",
		"INPUT_TERRAFORM_DIR=infra":       "",

		"INPUT_ENV=prod":                       `did you mean "environment"`,
		"INPUT_ENV=prod INPUT_ENVIRONMENT=dev": "",
		// The runner sets every input that has a default.
		"INPUT_WORKING_DIRECTORY=infra INPUT_WORKING-DIRECTORY=.": `did you mean "working-directory"`,
		"INPUT_WORKING_DIRECTORY=. INPUT_WORKING-DIRECTORY=.":     "",
		"INPUT_WORKING_DIRECTORY=a INPUT_WORKING-DIRECTORY=a/b":   "",
		"INPUT_TOFU_VERSION=1.9.0 INPUT_OPENTOFU-VERSION=1.9.0":   "",
		"INPUT_PARTITON=core INPUT_PARTITION=core":                "",
	} {
		environ := append(strings.Fields(entry), "PATH=/bin")
		err := misspelt(environ, nil, func(name string) string {
			for _, variable := range environ {
				if value, found := strings.CutPrefix(variable, inputPrefix+strings.ToUpper(name)+"="); found {
					return value
				}
			}
			return ""
		})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want %q, got %v", entry, want, err)
		}
	}
}
