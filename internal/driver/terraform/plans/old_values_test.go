package plans_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// In these outputs, «…» encloses the text that must become "***".
func TestOldValuesAreHiddenByPosition(t *testing.T) {
	t.Parallel()
	const heading = "Terraform will perform the following actions:\n\n"
	long := strings.Repeat("x", 200_000)
	for name, output := range map[string]string{
		"attributes": heading + `  # a.b["old"] will be updated in-place
  ~ resource "a" "b" {
        id     = "unchanged"
      ~ from   = "«10.0.0.0/8»" -> "0.0.0.0/0" # forces replacement
      ~ back   = "«0.0.0.0/0»" -> "10.0.0.0/8"
      ~ arrow  = "«a\" -> \"b\\»" -> "c -> \"d\""
      ~ empty  = "" -> "new"
      ~ size   = 10 -> 1000000
      - gone   = "«old»" -> null
      + added  = "old"
      ~ type   = "«old»" -> [
          + "new",
        ]
      ~ tags   = {
          - "a = b" = "«old»" -> null
        }
      ~ list   = [
          - "«a = b»",
          ~ "«old»" -> "new",
            "unchanged",
        ]
      ~ policy = jsonencode(
          ~ {
              ~ key = "«old»" -> "new"
            }
        )
      - block "label" {
          - key = "«old»" -> null
        }
    }`,
		"heredocs": heading + `      ~ script = <<-EOT # forces replacement
            - unchanged "text"
          - «key=old»
          + key=new
          - «EOT»

            EOT
        EOT
      ~ output = <<-EOT
            «+ old»
        EOT -> (known after apply)
      ~ grown  = "«old»" -> <<-EOT
            new
        EOT
      ~ list   = [
          - <<-EOT
                «old»
            EOT,
          + <<-EOT
                - new
            EOT,
        ]`,
		"outputs":               "Changes to Outputs:\n  - gone = <<-EOT\n        «old»\n    EOT -> null\n  ~ url  = \"«old»\" -> \"new\"",
		"a destroyed resource":  heading + "  # a.b will be destroyed\n  - resource \"a\" \"b\" {\n      - id = \"«old»\" -> null\n    }",
		"a masked heading":      "*** will perform the following actions:\n  # a.b must be replaced\n-/+ resource \"a\" \"b\" {\n      ~ id = \"«old»\" -> \"new\"",
		"an unfinished heredoc": heading + "      ~ text = <<-EOT\n            «old»",
		"a long string":         heading + `      ~ data = "«` + long + `»" -> "new"`,
		"a forgotten resource": heading + " # a.b will no longer be managed by Terraform\n . resource \"a\" \"b\" {\n        id = \"«old»\"\n    }\n" +
			"  # a.c will be updated in-place\n  ~ resource \"a\" \"c\" {\n        id = \"unchanged\"",
		"changes made outside": "Note: Objects have changed outside of Terraform\n  # a.b has changed\n  ~ resource \"a\" \"b\" {\n" +
			"      ~ key = \"«stored»\" -> \"«live»\"\n      + more = \"«live»\"\n" + heading + "      + more = \"new\"",
		"progress":     `a.b["k"]: Refreshing state... [id=«old»]` + "\na.b: Still destroying... [id=«old», 10s elapsed]",
		"a diagnostic": heading + "Error: Invalid value\n  - \"allowed\"",
	} {
		var got strings.Builder
		hider := &plans.OldValues{To: &got}
		lines := driver.NewLines(hider, nil)
		_, _ = lines.Write([]byte(strings.NewReplacer("«", "", "»", "").Replace(output))) // Close returns the error
		if err := lines.Close(); err != nil || hider.Close() != nil {
			t.Fatal(name, err)
		}
		want := regexp.MustCompile("«[^»]*»").ReplaceAllString(output, "***") + "\n"
		if diff := cmp.Diff(want, got.String()); diff != "" {
			t.Errorf("%s (-want +got):\n%.2000s", name, diff)
		}
	}
}

func TestOldValuesOfOtherFormsAreHidden(t *testing.T) {
	t.Parallel()
	for name, line := range map[string]string{
		"a number":                 "      ~ pin = 47114711 -> 0",
		"colours of a remote run":  "      \x1b[33m~\x1b[0m\x1b[0m key = \"4711\" \x1b[33m->\x1b[0m \"\"",
		"a long line of a heredoc": "      ~ text = <<-EOT\n          - " + strings.Repeat("4711", 50_000) + "\n        EOT",
		"a string that never ends": `      ~ data = "` + strings.Repeat("4711", 1000),
	} {
		var got strings.Builder
		hider := &plans.OldValues{To: &got}
		lines := driver.NewLines(hider, nil)
		_, _ = lines.Write([]byte("Changes to Outputs:\n" + line)) // Close returns the error
		if lines.Close() != nil || hider.Close() != nil || strings.Contains(got.String(), "4711") || !strings.Contains(got.String(), "***") {
			t.Errorf("%s: want the old value hidden, got %.200q", name, got.String())
		}
	}
}
