package driver

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
)

// analyzeSecrets adds the findings about secret sources, which every kind has. It decrypts nothing: SOPS leaves keys readable.
func (a *Analysis) analyzeSecrets(kind string, s Subject) {
	uses := resource.SecretsOf(kind, s.Spec)
	if a.Invalid == nil {
		a.Invalid = CheckCiphertext(kind, s.Spec)
	}
	a.Warnings = append(a.Warnings, MisplacedSecrets(kind, s.Spec)...)
	for _, use := range uses {
		if use.Sops.File != "" {
			a.SettingFiles = lists.AppendNew(slices.Clip(a.SettingFiles), use.Sops.File)
		}
	}
	if s.Tree == nil {
		return
	}
	var parts []Part
	for _, use := range uses {
		if use.Sops.File == "" {
			continue
		}
		if dir, exists := s.Tree.Real(path.Clean(s.Spec.Path("source", "path").Str())); exists {
			part := Part{Path: path.Join(dir, use.Sops.File), Name: "file " + use.Sops.File}
			if a.checkSopsFile(s.Tree, part.Path, use) && !slices.ContainsFunc(parts, func(p Part) bool { return p.Path == part.Path }) {
				parts = append(parts, part)
			}
		}
	}
	if own := a.ExternalInputs; len(parts) > 0 {
		a.ExternalInputs = func() []Part { return slices.Concat(own(), parts) }
	}
}

// checkSopsFile reports whether the file of a fromSops source exists. A missing key fails only the run of its own Unit.
func (a *Analysis) checkSopsFile(tree Tree, file string, use resource.SecretUse) bool {
	at := use.At + "/fromSops"
	data, err := tree.ReadFile(file)
	format := SopsFormatOf(file, data)
	switch {
	case !fs.ValidPath(file):
		a.Errors = append(a.Errors, Invalid(at+"/file", fmt.Sprintf("%q is outside the repository", use.Sops.File),
			"use a path relative to source.path"))
	case err != nil:
		a.Errors = append(a.Errors, Invalid(at+"/file", fmt.Sprintf("the repository has no file %q", file),
			"commit it, or correct the path, which is relative to source.path"))
	case format == "":
		a.Errors = append(a.Errors, Invalid(at+"/file", file+" is not encrypted with SOPS",
			"encrypt it, and replace the secrets that were committed in it"))
	case format == SopsYAML || format == SopsJSON:
		if keys, err := document.DecodeLenient("encrypted."+string(format), data); err == nil && a.Broken == nil {
			if _, err := keys.At(use.Sops.Pointer); err != nil {
				a.Broken = Invalid(at+"/pointer", file+" has no value at "+use.Sops.Pointer, "add it with sops, or correct the pointer")
			}
		}
	}
	return err == nil
}

// CheckCiphertext refuses a spec in which SOPS ciphertext is a value. A kind that renders a payload checks that instead, because
// it may be meant for a program that decrypts it.
func CheckCiphertext(kind string, spec *document.Node) error {
	if k, _ := resource.UnitKindOf(kind); k.Materializes() {
		return nil
	}
	found := spec.Find(func(n *document.Node) bool {
		return strings.Contains(n.Text, "ENC[") && HasBareCiphertext([]byte(n.Text))
	})
	if len(found) == 0 {
		return nil
	}
	return Invalid(found[0], "is SOPS ciphertext, which would be deployed as the value", "keep it in its encrypted file, and read it with fromSops")
}

// MisplacedSecrets returns an error for each secret source in a field that takes none, where it is an ordinary mapping.
func MisplacedSecrets(kind string, spec *document.Node) (misplaced []*Error) {
	for _, pointer := range spec.Find(looksLikeSource) {
		if !slices.ContainsFunc(resource.SecretsOf(kind, spec), func(use resource.SecretUse) bool { return use.At == pointer }) {
			misplaced = append(misplaced, Invalid(pointer, "a secret source is not read here, so this mapping is passed as it is",
				"move it to secretEnv, for a Terraform variable as TF_VAR_NAME"))
		}
	}
	return misplaced
}

func looksLikeSource(n *document.Node) bool {
	return len(n.Fields()) == 1 && (n.Get("fromOutput").Has("unit") || n.Get("fromSops").Has("file"))
}
