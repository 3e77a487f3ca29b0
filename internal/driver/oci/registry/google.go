package registry

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// isGoogleRegistry reports whether a host is Google's Container Registry or Artifact Registry.
func isGoogleRegistry(host string) bool {
	return host == "gcr.io" || strings.HasSuffix(host, ".gcr.io") || strings.HasSuffix(host, "-docker.pkg.dev")
}

// googleLogin uses the service account key in GOOGLE_APPLICATION_CREDENTIALS as the password. Other types need a credential helper.
func googleLogin(env []string, host string) (_ login, ok bool, err error) {
	const variable = "GOOGLE_APPLICATION_CREDENTIALS"
	path, _ := driver.Lookup(env, variable)
	if path == "" {
		return login{}, false, nil
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return login{}, false, &driver.Error{Op: "read " + variable, Detail: err.Error(),
			Fix: "correct the path, or unset the variable", Err: err}
	}
	var key struct {
		Type       string `json:"type"`
		PrivateKey string `json:"private_key"`
	}
	if err := json.Unmarshal(data, &key); err != nil {
		return login{}, false, nil // it is no key, so access is anonymous
	}
	if key.Type != "service_account" { // the source explains to the user why the registry may refuse access
		return login{auth: authn.Anonymous, source: fmt.Sprintf("anonymous: %s is of the type %q, which has to be exchanged first; run gcloud auth configure-docker %s, or log in with docker/login-action",
			variable, key.Type, host)}, true, nil
	}
	l := basicLogin("_json_key", string(data), "service account key of "+variable)
	l.secrets = append(l.secrets, key.PrivateKey)
	return l, true, nil
}
