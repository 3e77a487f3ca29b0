package plantext

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

func textOf(lines []Line) string {
	var b strings.Builder
	for _, line := range lines {
		b.WriteString(line.Text + "\n")
	}
	return b.String()
}

// The first column of each line is its mark.
func TestMarks(t *testing.T) {
	t.Parallel()
	marks := map[byte]Mark{' ': Context, '+': Added, '-': Removed, '~': Changed, '.': Detail, '@': Hunk}
	for kind, marked := range map[string]string{
		"Terraform": `
.|  # a.b must be replaced
-|-/+ resource "a" "b" {
~|      ~ text = <<-EOT # forces replacement
 |            - kept
 |            EOT
-|          - - old <<-EOT
+|          + - new
 |        EOT
 |        name = <<-EOT
 |            + kept
 |        EOT
~|      ~ type = [
 |            -1,
-|          - <<-EOT
.|                + old
 |            EOT,
.|        ] -> <<-EOT
.|            - new
 |        EOT
 |        # (2 unchanged attributes hidden)
 |    }`,
		"KubernetesManifests": `
.|# Pod a: update
.|# schema v1: 1 field added
@|@@ -1,2 +1,2 @@ args
 | - kept
-|-- old
+|+- new
 |Warning: missing:
 |- a`,
		"FrontendS3Cloudfront": `
 |Publication of a to s3://b:
+|  + "index.html" (1 byte)`,
		"Command": `
 |# Pod a: update
 |  - a`,
	} {
		var want []Line
		for line := range strings.SplitSeq(marked[1:], "\n") {
			want = append(want, Line{line[2:], marks[line[0]]})
		}
		if diff := cmp.Diff(want, Read(kind, textOf(want)).Lines()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", kind, diff)
		}
	}
}

func TestReadersAreOfKnownKinds(t *testing.T) {
	t.Parallel()
	for kind := range readers {
		if _, known := resource.UnitKindOf(kind); !known {
			t.Errorf("%s is no kind of Unit", kind)
		}
	}
}

func TestCarriageReturnStartsNoLine(t *testing.T) {
	t.Parallel()
	want := []Line{{"@@ -1 +1 @@", Hunk}, {" a -b", Context}}
	if diff := cmp.Diff(want, Read("HelmRelease", "@@ -1 +1 @@\n a\r-b\r\n").Lines()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestDiff(t *testing.T) {
	t.Parallel()
	for line, want := range map[Line]string{
		{"  + a", Added}:           "+   a",
		{"  ~ a", Changed}:         "!   a",
		{"-  - a", Removed}:        "-  - a",
		{"  - a", Context}:         "  - a",
		{"- a", Context}:           " - a",
		{"@@ -1 +1 @@ spec", Hunk}: "@@ spec @@",
		{"@@ -1 +1 @@", Hunk}:      "@@ -1 +1 @@",
	} {
		if got := line.Diff(); got != want {
			t.Errorf("%v: want %q, got %q", line, want, got)
		}
	}
}

func TestBrief(t *testing.T) {
	t.Parallel()
	const (
		legend = "OpenTofu used the selected providers to generate the following execution\nplan. Symbols:\n  + create\n\n" +
			"OpenTofu will perform the following actions:\n\n"
		created = "  + text = <<-EOT\n        \n        Plan: 1 to keep\n    EOT\n"
		outputs = "Changes to Outputs:\n  + a = 1\n"
		plan    = legend + created + "\nPlan: 1 to add, 0 to change, 0 to destroy.\n\n" + outputs
	)
	for kind, want := range map[string]string{"Terraform": created + outputs, "Command": plan} {
		if diff := cmp.Diff(want, textOf(Read(kind, plan).Brief())); diff != "" {
			t.Errorf("%s (-want +got):\n%s", kind, diff)
		}
	}
}
