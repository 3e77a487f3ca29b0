package desired

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

const kindChanges = "kind changes from Terraform to OciImages: the old Unit is deleted first"

// becomesImages makes the Unit net one of kind OciImages.
func (s *setting) becomesImages() {
	s.source["img/Dockerfile"], s.authored["net.yaml"] = "FROM scratch", replaceAll(imageUnit, "name: img", "name: net")
}

// replaced is a settled environment in which the Unit images, of kind OciImages, becomes a Terraform Unit with the variables.
func replaced(t *testing.T, variables string) setting {
	t.Helper()
	s := pair(t)
	s.source["images/main.tf"], s.source["img/Dockerfile"] = "1", "FROM scratch"
	s.authored["images.yaml"] = replaceAll(imageUnit, "name: img", "name: images")
	s.desired = after(s.build(t), s.desired)
	s.authored["images.yaml"] = terraformUnit("images", variables)
	return s
}

// A Unit is marked for a change of kind only if the references of its replacement can be resolved.
func TestKindChangeMarksWhatCanBeMadeAnew(t *testing.T) {
	t.Parallel()
	const changes = "kind changes from OciImages to Terraform: the old Unit is deleted first"
	const stays = changes + ", and stays as long as the new one cannot be made: "
	for _, tt := range []struct {
		name, variables, producer string // producer are the variables of a Unit new
		want                      verdict
	}{
		{"nothing is read", "a: b", "", verdict{"images", Marked, changes, true}},
		{"what is read is there", "a: {fromReceipt: {unit: net, pointer: /outputs/host}}", "", verdict{"images", Marked, changes, true}},
		{"what is read comes in this run", "a: {fromReceipt: {unit: new}}", "a: b", verdict{"images", Marked, changes, true}},
		{"what is read has no producer", "a: {fromReceipt: {unit: nte}}", "", verdict{"images", Retained, stays + "receipt is stale: nte", false}},
		{"what is read waits for a producer that is not there", "a: {fromReceipt: {unit: new}}", "a: {fromReceipt: {unit: nte}}",
			verdict{"images", Retained, stays + "receipt is stale: new", false}},
		{"it reads itself", "a: {fromReceipt: {unit: images}}", "", verdict{"images", Retained, stays + "receipt is stale: images", false}},
		{"it waits for itself through another Unit", "a: {fromReceipt: {unit: new}}", "a: {fromReceipt: {unit: images}}",
			verdict{"images", Retained, stays + "receipt is stale: new", false}},
		{"what is read needs a promotion", "a: {fromPromotion: {}}", "", verdict{"images", Retained, stays + "no promotion is active", false}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := replaced(t, tt.variables)
			if tt.producer != "" {
				s.source["new/main.tf"], s.authored["new.yaml"] = "1", terraformUnit("new", tt.producer)
			}
			var got verdict
			for _, o := range verdicts(s.build(t)) {
				if o.Unit == "images" {
					got = o
				}
			}
			// Only the producer matters here, not whether its Receipt is missing or stale.
			got.Reason = strings.Replace(got.Reason, "receipt does not exist", "receipt is stale", 1)
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// While the old incarnation is being deleted, applies of the new kind keep its block, in whoever's words, and change nothing.
func TestKindChangeKeepsItsBlock(t *testing.T) {
	t.Parallel()
	for _, reason := range []string{kindChanges, "GVK differs"} {
		s := pair(t)
		s.becomesImages()
		s.desired = after(s.build(t), s.desired)
		s.desired[resource.BlocksPath] = strings.Replace(s.desired[resource.BlocksPath], kindChanges, reason, 1)
		c := s.build(t)
		want := []verdict{{"app", Retained, "receipt is stale: net", false}, {"net", Retained, reason, false}}
		if diff := cmp.Diff(want, verdicts(c)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", reason, diff)
		}
		if edits := c.Edits(); len(edits) > 0 {
			t.Errorf("%s: want no edits, got %v", reason, edits)
		}
	}
}

// In a run that finishes deletions, a marked Unit waits without a stored block, and other Units continue.
func TestUnitIsBackWhileItIsDeleted(t *testing.T) {
	t.Parallel()
	s := pair(t)
	net, err := resource.DecodeUnit("net.yaml", []byte(s.desired["units/net.yaml"]))
	check(t, err)
	marked, err := net.Marked().Encode("yaml")
	check(t, err)
	s.desired["units/net.yaml"] = string(marked)
	s.source["web/main.tf"], s.authored["web.yaml"] = "1", terraformUnit("web", "a: b")
	in := s.input(t)
	in.FinishesDeletions = true
	c, err := Resolve(t.Context(), in)
	check(t, err)
	want := []verdict{{"app", Retained, "receipt is stale: net", false}, {"net", Retained, "it is being deleted, and will then be recreated", false}, {"web", Resolved, "", true}}
	if diff := cmp.Diff(want, verdicts(c)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(records.TransitionBlocks{"app": "receipt is stale: net"}, c.Blocks); diff != "" {
		t.Errorf("blocks (-want +got):\n%s", diff)
	}
}

// What cannot be made is refused before anything is marked for it, also while the old incarnation is being deleted.
func TestReplacementIsRefused(t *testing.T) {
	t.Parallel()
	const manifests = "apiVersion: unit.gitopsctr.io/v1\nkind: KubernetesManifests\nmetadata: {name: net}\nspec: {source: {path: net}, materialize: {type: plain}, delivery: {mode: external}}\n"
	for _, tt := range []struct {
		name   string
		change func(*setting, *Input)
		want   string
	}{
		{"a kind that is not rendered", func(s *setting, _ *Input) {
			delete(s.authored, "app.yaml")
			s.authored["net.yaml"] = manifests
		}, "net.yaml:2:7: /kind: this version of gitopsctr does not render KubernetesManifests Units"},
		{"a source that is not there", func(s *setting, _ *Input) {
			s.becomesImages()
			delete(s.source, "img/Dockerfile")
		}, "net.yaml:5:12: /spec/source/path: "},
		{"a kind that cannot run", func(s *setting, in *Input) {
			s.becomesImages()
			in.Runnable = func(d *Declaration, _ bool) error { return errors.New(d.File + ": no driver") }
		}, "net.yaml: no driver"},
		{"another partition", func(s *setting, in *Input) {
			s.becomesImages()
			in.Partition = "other"
		}, `/metadata/name: Unit "net" belongs to partition "p", not "other"`},
	} {
		for _, deleting := range []bool{false, true} {
			t.Run(tt.name, func(t *testing.T) {
				t.Parallel()
				s := pair(t)
				s.partition = "p"
				s.desired = after(s.build(t), s.desired)
				if deleting {
					old := s.authored["net.yaml"]
					s.becomesImages()
					s.desired = after(s.build(t), s.desired)
					s.authored["net.yaml"] = old
				}
				probe := Input{Partition: "p", Runnable: alwaysRunnable}
				tt.change(&s, &probe)
				in := s.input(t)
				in.Runnable, in.Partition, in.FinishesDeletions = probe.Runnable, probe.Partition, true
				_, err := Resolve(t.Context(), in)
				if err == nil || !strings.Contains(err.Error(), tt.want) {
					t.Errorf("deleting=%t: want %q, got %v", deleting, tt.want, err)
				}
			})
		}
	}
}

// A missing value is an error for a recreated Unit too.
func TestReplacementThatCannotBeResolvedIsRefused(t *testing.T) {
	t.Parallel()
	s := replaced(t, "a: {fromReceipt: {unit: net, pointer: /outputs/host/nope}}")
	_, err := Resolve(t.Context(), s.input(t))
	if want := "images.yaml:8:10: /spec/terraform/variables/a: fromReceipt net /outputs/host/nope cannot be resolved"; err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("want %q, got %v", want, err)
	}
}
