package tgrun

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
)

const onlyIfSensitive = "are redacted only where they are sensitive"

// RedactDecryptedFiles registers the values of the SOPS files that Terragrunt has read for redaction. Call it after the configuration was
// evaluated, even in vain, because the error may quote a value. sops may be nil.
//
// The checkout's reads show the files behind computed paths and run_cmd. Static analysis adds those that Terragrunt reads later or has
// generated. A failure is only a warning, because Terragrunt may have other keys, such as those of a role that it assumes.
func (u *Unit) RedactDecryptedFiles(ctx context.Context, sops driver.Decrypter) (warnings []string) {
	read, observed := maps.All(map[string][]byte{}), false
	if u.options.Checkout.Reads != nil {
		read, observed = u.options.Checkout.Reads()
	}
	named, complete := u.options.Target.DecryptedFiles(u.tree)
	if !complete && !observed {
		warnings = append(warnings, "A path in "+tgconfig.DecryptFunction+" is known only to Terragrunt, and this file system records "+
			"no access times, so the values of that file "+onlyIfSensitive+".")
	}
	redact := func(name string, data []byte) {
		format := driver.SopsFormatOf(name, data)
		if format == "" || sops == nil {
			return
		}
		if err := sops.Redact(ctx, name, format, data); err != nil {
			warnings = append(warnings, fmt.Sprintf("gitopsctr cannot decrypt %s, so its values %s:\n%s", name, onlyIfSensitive, err))
		}
	}
	for _, name := range named {
		if data, err := u.tree.ReadFile(name); err == nil { // Terragrunt reports a file that it cannot use
			redact(name, data)
		}
	}
	for name, data := range read {
		if !slices.Contains(named, name) {
			redact(name, data)
		}
	}
	return warnings
}
