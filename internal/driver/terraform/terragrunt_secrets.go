package terraform

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
)

// redactDecryptedFiles registers the values of the SOPS files that Terragrunt has read for redaction. Call it after the configuration was
// evaluated, even in vain, because the error may quote a value. dir is source.path with links resolved.
//
// The checkout's reads show the files behind computed paths and run_cmd. Static analysis adds those that Terragrunt reads later or has
// generated. A failure is only a warning, because Terragrunt may have other keys, such as those of a role that it assumes.
func (s *session) redactDecryptedFiles(ctx context.Context, dir string) {
	read, observed := maps.All(map[string][]byte{}), false
	if s.unit.Checkout.Reads != nil {
		read, observed = s.unit.Checkout.Reads()
	}
	tree := checkoutTree{os.DirFS(s.unit.Checkout.Dir)}
	named, complete := decryptedFiles(tree, dir, path.Join(dir, s.spec.Terraform.generatedUnit()), driver.Variables(s.cli.env))
	if !complete && !observed {
		s.warned.add("A path in " + tgconfig.DecryptFunction + " is known only to Terragrunt, and this file system records no access times, " +
			"so the values of that file " + onlyIfSensitive + ".")
	}
	for _, name := range named {
		if data, err := tree.ReadFile(name); err == nil { // Terragrunt reports a file that it cannot use
			s.redactIfEncrypted(ctx, name, data)
		}
	}
	for name, data := range read {
		if !slices.Contains(named, name) {
			s.redactIfEncrypted(ctx, name, data)
		}
	}
}

const onlyIfSensitive = "are redacted only where they are sensitive"

func (s *session) redactIfEncrypted(ctx context.Context, name string, data []byte) {
	format := driver.SopsFormatOf(name, data)
	if format == "" || s.unit.Sops == nil {
		return
	}
	if err := s.unit.Sops.Redact(ctx, name, format, data); err != nil {
		s.warned.add(fmt.Sprintf("gitopsctr cannot decrypt %s, so its values %s:\n%s", name, onlyIfSensitive, err))
	}
}

// decryptedFiles returns the files that the unit in own decrypts, and whether all their paths could be computed. source is the stack that
// has generated the unit, or else own. Only the generated copy shows a unit from another repository, and only the stack shows its values.
func decryptedFiles(tree config.Tree, source, own string, env map[string]string) (files []string, complete bool) {
	reader := tgconfig.NewReader(tree, &config.Reader{})
	complete = true
	for _, from := range slices.Compact([]string{source, own}) {
		unit, err := readUnit(reader, from, own, env)
		if err != nil {
			continue // Terragrunt reports a configuration that cannot be read
		}
		files = append(files, unit.Decrypted...)
		complete = complete && !slices.Contains(unit.Unresolved, tgconfig.DecryptFunction)
	}
	return slices.Compact(slices.Sorted(slices.Values(files))), complete
}
