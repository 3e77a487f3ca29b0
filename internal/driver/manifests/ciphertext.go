package manifests

import (
	"encoding/base64"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// ciphertextRemedy is the remedy for SOPS ciphertext in a payload. This driver never decrypts, because rendered manifests are
// committed. It publishes ciphertext only together with its SOPS metadata, so that a program in the cluster can decrypt it.
const ciphertextRemedy = "use a HelmRelease, which decrypts values files for the run only, " +
	"or encrypt a whole Secret manifest and let Flux or Argo CD decrypt it with delivery.mode: external"

// checkValuesFiles refuses an encrypted values file of a chart that gitopsctr delivers itself. A template could transform its
// ciphertext beyond recognition.
func checkValuesFiles(dir string, spec unitspec.Spec) error {
	for _, name := range spec.Materialize.ValuesFiles {
		data, _ := os.ReadFile(filepath.Join(dir, filepath.FromSlash(name))) // the renderer reports an unreadable file
		if !spec.External() && driver.SopsFormatOf(name, data) != "" {
			return &driver.Error{Op: "read " + name, Pointer: "/materialize/valuesFiles", Fix: ciphertextRemedy,
				Detail: name + " is encrypted with SOPS, and rendered manifests are committed to Git, so it cannot be decrypted"}
		}
	}
	return nil
}

// checkCiphertext refuses SOPS ciphertext that would be deployed as a value. It warns about a whole encrypted file in an object
// that gitopsctr delivers itself, which is right only if the workload decrypts it.
func checkCiphertext(objects manifest.Objects, external bool) (warnings []string, err error) {
	for _, o := range objects {
		if o.Content.Object["sops"] != nil && (external || !isBuiltIn(o.Content.GroupVersionKind().Group)) {
			continue // a whole encrypted manifest, which Flux, Argo CD or an operator decrypts
		}
		switch values := ciphertextsIn(o); {
		case slices.ContainsFunc(values, driver.HasBareCiphertext):
			return nil, &driver.Error{Op: o.Location, Pointer: "/materialize", Fix: ciphertextRemedy,
				Detail: o.String() + " in " + o.Location + " would get SOPS ciphertext as a value"}
		case len(values) > 0 && !external:
			warnings = append(warnings, o.String()+" holds a SOPS-encrypted file, which is deployed without being decrypted")
		}
	}
	return warnings, nil
}

// checkPublished refuses a published payload that has ciphertext as a value. Earlier releases of gitopsctr rendered such payloads,
// and a rollback or a repair would deliver them.
func checkPublished(payload map[string][]byte) error {
	objects, err := manifest.Read(payload)
	if err != nil {
		return err
	}
	_, err = checkCiphertext(objects, false)
	return err
}

func isBuiltIn(group string) bool {
	return !strings.Contains(group, ".") || strings.HasSuffix(group, ".k8s.io")
}

// ciphertextsIn returns the strings in an object that contain ciphertext, plain or in base64.
func ciphertextsIn(o manifest.Object) (values [][]byte) {
	manifest.EachString(o.Content.Object, func(_, text string) {
		value, err := base64.StdEncoding.DecodeString(text)
		if err != nil {
			value = []byte(text)
		}
		if driver.HasCiphertext(value) {
			values = append(values, value)
		}
	})
	return values
}
