package difference

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

func reads(at, unit, pointer string) references.Record {
	return references.Record{{Kind: expression.FromReceipt, At: at, Unit: unit, Pointer: pointer}}
}

func TestCauses(t *testing.T) {
	t.Parallel()
	const (
		deployed = "{source: {inputHash: a, driverVersion: 1}, host: one, size: 1, resolvedInputs: {receipts: {db: r1}}}"
		rehashed = "source: {inputHash: b}"
		newHost  = "host: two, resolvedInputs: {receipts: {db: r2}}"
		sameHost = "resolvedInputs: {receipts: {db: r2}}"

		samePromoted = "resolvedInputs: {receipts: {db: r1}, promotions: {size: p}}"
		promoted     = "size: 2, " + samePromoted

		files, settings, results = "source inputs changed", "unit specification changed", "upstream observations changed: db"
	)
	host := reads("/host", "db", "/outputs/host")
	for _, c := range []struct {
		name, edit    string
		before, after references.Record
		declared      bool
		files         Files
		want          string
	}{
		{name: "nothing"},
		{name: "the version of the kind", edit: "source: {inputHash: a, driverVersion: 2}", want: "reconciliation driver changed"},
		{name: "only the hash", edit: rehashed, want: files},
		{name: "the hash of the same files", edit: rehashed, files: Files{Compared: true}, want: "source input fingerprint changed"},
		{name: "a setting, which the hash covers", edit: rehashed + ", size: 2", want: settings},
		{name: "a setting and a file", edit: rehashed + ", size: 2", files: Files{Compared: true, Own: []string{"a"}}, want: files + "; " + settings},
		{name: "a setting and a module", edit: rehashed + ", size: 2", files: Files{Compared: true, Modules: []string{"m"}}, want: "m changed; " + settings},
		{name: "a new value", edit: newHost, before: host, after: host, want: results},
		{name: "a new value, and no earlier record", edit: newHost, after: host, want: results},
		{name: "a new reference, and no earlier record", edit: rehashed + ", port: 1", after: reads("/port", "db", "/outputs/port"), want: settings},
		{name: "a new value and a setting", edit: newHost + ", size: 2", before: host, after: host, want: results + "; " + settings},
		{name: "a literal in place of the reference", edit: newHost, before: host, want: results + "; " + settings},
		{name: "another output", edit: newHost, before: host, after: reads("/host", "db", "/outputs/name"), want: settings},
		{name: "a renamed producer", edit: rehashed + ", resolvedInputs: {receipts: {pg: r2}}", before: host, after: reads("/host", "pg", "/outputs/host"),
			want: settings},
		{name: "a fallback in place of the value", edit: "host: mock, resolvedInputs: null", before: host, after: host, want: results},
		{name: "a fallback that equals the value", edit: "resolvedInputs: null", before: host, after: host, want: results},
		{name: "the same value", edit: sameHost, before: host, after: host, want: results},
		{name: "the same value and a file", edit: sameHost + ", " + rehashed, before: host, after: host, want: files},
		{name: "the same value and a module", edit: sameHost, before: host, after: host, files: Files{Modules: []string{"m"}}, want: "m changed"},
		{name: "a new value and a file", edit: newHost + ", " + rehashed, before: host, after: host, want: files + "; " + results},
		{name: "a wait for a renamed producer", edit: rehashed, before: host, after: reads("/host", "pg", "/outputs/host"), want: settings},
		{name: "the same value as a literal", edit: rehashed + ", resolvedInputs: null", before: host, want: settings},
		{name: "a file of a consumer", edit: rehashed, before: host, after: host, want: files},
		{name: "a promoted value", edit: promoted, want: "size: 1 -> 2"},
		{name: "a declared promoted value", edit: promoted, after: references.Record{{Kind: expression.FromPromotion, At: "/size"}}, declared: true,
			want: "size: 1 -> 2"},
		{name: "a setting beside a promoted value", edit: promoted + ", port: 1", after: references.Record{{Kind: expression.FromPromotion, At: "/size"}},
			declared: true, want: "size: 1 -> 2; " + settings},
		{name: "the same promoted value", edit: samePromoted, want: "it is promoted again with the same values"},
		{name: "the same promoted value and a file", edit: samePromoted + ", " + rehashed, want: files},
	} {
		before := decode(t, deployed)
		after := before
		for _, f := range decode(t, "{"+c.edit+"}").Fields() {
			after = after.With(f.Key, f.Value)
		}
		d := Between(Version{Spec: before, References: c.before}, Version{Spec: after, References: c.after, Declared: c.declared})
		d.Files = c.files
		if got := d.Causes().String(); got != c.want {
			t.Errorf("%s: want %q, got %q", c.name, c.want, got)
		}
	}
}

func TestOnlyProducersWithNewValuesAreNamed(t *testing.T) {
	t.Parallel()
	record := slices.Concat(reads("/host", "db", "/outputs/host"), reads("/vpc", "net", "/outputs/id"),
		references.Record{{Kind: expression.FromArtifact, At: "/image", Unit: "build", Name: "images", Pointer: "/uri"}})
	version := func(values, fingerprint string) Version {
		spec := fmt.Sprintf("{%s, resolvedInputs: {receipts: {db: %s, net: %[2]s}, artifacts: {build/images: %[2]s}}}", values, fingerprint)
		return Version{Spec: decode(t, spec), References: record}
	}
	for values, want := range map[string]string{
		"host: a, vpc: b, image: a": "upstream observations changed: net",
		"host: a, vpc: a, image: b": "upstream artifacts changed: build/images",
		"host: a, vpc: a, image: a": "upstream observations changed: db, net; upstream artifacts changed: build/images",
	} {
		if got := Between(version("host: a, vpc: a, image: a", "r1"), version(values, "r2")).Causes().String(); got != want {
			t.Errorf("%s: want %q, got %q", values, want, got)
		}
	}
}

// A new image of the Unit's producer follows from that producer's change. An imported one is what a promotion brings.
func TestOnlyAnImportedArtifactChangesAField(t *testing.T) {
	t.Parallel()
	image := references.Record{{Kind: expression.FromArtifact, At: "/image", Unit: "build", Name: "images", Pointer: "/uri"}}
	for table, want := range map[string]string{"artifacts": "", "importedArtifacts": "/image"} {
		version := func(tag string) Version {
			return Version{Spec: decode(t, "{image: "+tag+", resolvedInputs: {"+table+": {build/images: "+tag+"}}}"), References: image}
		}
		d := Between(version("v1"), version("v2"))
		if got := strings.Join(d.Fields, " "); got != want || len(d.Edited) > 0 {
			t.Errorf("%s: want the fields %q and no edit, got %q and %q", table, want, got, d.Edited)
		}
	}
}

func TestEdits(t *testing.T) {
	t.Parallel()
	own := func(files ...string) Files { return Files{Compared: true, All: files, Own: files} }
	for want, d := range map[string]Unit{
		"":                                  {Results: []string{"db"}, Fields: []string{"/promoted"}},
		"/A, app/main.tf changed":           {Edited: []string{"/a"}, Files: own("app/main.tf")},
		"/A, /B, /C and 1 more changed":     {Edited: []string{"/a", "/b", "/c", "/d"}},
		"/A changed; source inputs changed": {Edited: []string{"/a"}, Files: own("app/a.tf", "app/b.tf")},
		"m/main.tf changed":                 {Files: Files{All: []string{"m/main.tf"}, Modules: []string{"module m"}}},
		"source inputs changed; module m changed": {Files: Files{All: []string{"app/a.tfvars", "m/main.tf"}, Own: []string{"app/a.tfvars"}, Modules: []string{"module m"}}},
		"module m changed":                        {Files: Files{All: []string{"m/a.tf", "m/b.tf"}, Modules: []string{"module m"}}},
		"unit specification changed":              {Rehashed: true, Rewired: true, Files: own()},
		"source input fingerprint changed":        {Rehashed: true, Files: own()},
		"root.hcl changed":                        {Files: Files{All: []string{"root.hcl"}, Modules: []string{"root.hcl"}}},
	} {
		if got := d.Edits(strings.ToUpper).String(); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
