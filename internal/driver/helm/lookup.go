package helm

import (
	"bytes"
	"encoding/base64"

	"helm.sh/helm/v4/pkg/engine"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// lookup returns Helm's template function "lookup", extended to register the data of the Secrets that it finds for redaction. If
// vary is set, the function returns altered Secret data of the same form, which shows the fields that depend on it.
func (rd *renderer) lookup(vary bool) (func(apiVersion, kind, namespace, name string) (tree, error), error) {
	config, err := rd.helm.Config.RESTClientGetter.ToRESTConfig()
	if err != nil {
		return nil, err
	}
	read := engine.NewLookupFunction(config)
	return func(apiVersion, kind, namespace, name string) (tree, error) {
		found, err := read(apiVersion, kind, namespace, name)
		if err != nil || kind != "Secret" {
			return found, err
		}
		items, _ := found["items"].([]any)
		for _, item := range append([]any{found}, items...) {
			secret, _ := item.(tree)
			if secret["type"] == releaseRecordType {
				continue
			}
			manifest.Rewrite(secret, func(pointer string, value any) (any, bool) {
				encoded, _ := value.(string)
				plain, err := base64.StdEncoding.DecodeString(encoded)
				if err != nil || len(plain) == 0 || !below(pointer, []string{"/data"}) {
					return value, false
				}
				rd.foundSecret.Store(true)
				rd.parser.secrets.add(minGenerated, string(plain))
				if !vary {
					return value, false
				}
				return base64.StdEncoding.EncodeToString(bytes.Map(nextOfClass, plain)), true
			})
		}
		return found, nil
	}, nil
}

// releaseRecordType marks the Secrets in which Helm stores revisions. They are large, and no chart decodes them.
const releaseRecordType = "helm.sh/release.v1"
