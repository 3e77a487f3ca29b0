package excerpt_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/gitopsctr/gitopsctr/internal/base/excerpt"
)

func of(output string, terraform bool) string {
	b := excerpt.Builder{Terraform: terraform}
	for line := range strings.SplitSeq(output, "\n") {
		b.Add(line)
	}
	return b.String()
}

// The files are the outputs of the tools themselves, with shorter paths.
func TestExcerptOfRealOutputHasTheCause(t *testing.T) {
	t.Parallel()
	noise := strings.Repeat("copied another file of the application to its destination\n", 300)
	for _, tt := range []struct{ tool, reason, detail string }{
		{"terraform", "Error: local-exec provisioner error", "\npassword refused"},
		{"helm", "Error: shop/templates/settings.yaml", "nil pointer evaluating"},
		{"npm", "npm error `npm ci` can only install", "Missing: shop-dates"},
		{"buildkit", "main.c:3:1: error: unknown type name", "main.c:3:1"},
		{"go-test", "--- FAIL: TestTax", "want 119, got 107"},
		{"node-spec", "✖ adds the tax", "107 !== 119"},
		{"node-tap", "not ok 21 - adds the tax", "107 !== 119"},
		{"node-crash", "Error: ENOENT", "m.js:1"},
		{"python", "sqlite3.OperationalError: no such table: orders", "line 4, in migrate"},
	} {
		data, err := os.ReadFile("testdata/" + tt.tool + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		for _, output := range []string{string(data), noise + string(data) + noise} {
			quoted := of(output, tt.tool == "terraform")
			for _, got := range []string{quoted, excerpt.Shorten("exit status 1:\n"+quoted, 3800)} {
				if reason := excerpt.Cause(got); !strings.HasPrefix(reason, tt.reason) || !strings.Contains(got, tt.detail) {
					t.Errorf("%s: want the reason %q and %q, got %q and:\n%s", tt.tool, tt.reason, tt.detail, reason, got)
				}
			}
		}
	}
}

func TestOnlyTheTailHasLinesBeforeTerraformsError(t *testing.T) {
	t.Parallel()
	b := excerpt.Builder{Terraform: true}
	const diagnostic = "Error: remote-exec provisioner error"
	want := strings.Repeat("Could not get lock\n", 19) + diagnostic
	for line := range strings.SplitSeq("Connecting\n"+want, "\n") {
		b.Add(line)
	}
	if got := b.Tail(); want != got {
		t.Errorf("want the tail %q, got %q", want, got)
	}
	if got := b.String(); diagnostic != got {
		t.Errorf("want the excerpt %q, got %q", diagnostic, got)
	}
}

func TestExcerptAccountsForEveryLine(t *testing.T) {
	t.Parallel()
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		lines := make([]string, 1+random.IntN(250))
		for i := range lines {
			width := random.IntN(40)
			if random.IntN(50) == 0 {
				width = random.IntN(10_000)
			}
			lines[i] = fmt.Sprintf("line %d. %s", i, strings.Repeat("é", width))
		}
		failed := random.IntN(len(lines))
		lines[failed] = "error: " + lines[failed]
		output := strings.Join(lines, "\n")
		quoted := of(output, false)
		if len(lines) <= 100 && len(output) < 16<<10 && quoted != output {
			t.Errorf("seed %d: short output was cut", seed)
		}
		for size, got := range map[int]string{16 << 10: quoted, 2000: excerpt.Shorten("\n"+quoted, 2000)[1:]} {
			next := 0
			for line := range strings.SplitSeq(got, "\n") {
				omitted := excerpt.Omitted(line)
				if omitted == 0 && !strings.HasPrefix(lines[next], strings.TrimSuffix(line, " …")) {
					t.Fatalf("seed %d: want line %d, got %.30q", seed, next, line)
				}
				next += max(1, omitted)
			}
			fits := len(got) < size+100 && strings.Count(got, "\n") < 103
			if next != len(lines) || !fits || !strings.Contains(got, "error: ") || !utf8.ValidString(got) {
				t.Errorf("seed %d: want the error and all %d lines accounted for in %d bytes, got:\n%s", seed, len(lines), size, got)
			}
		}
	}
}

func TestExcerptOfTerraformOmitsThePlan(t *testing.T) {
	t.Parallel()
	const plan = "  + script = <<-EOT\n        Error: none\n        canary\n    EOT\n"
	const harmless = "│ Error: The specified plugin cache dir cannot be opened\nAs a result of the above problems, Terraform may not behave as intended.\n"
	end := strings.Repeat("\nstack frame", 20)
	for rest, want := range map[string]string{
		"Error: Invalid\n\n  on main.tf":   "Error: Invalid\n  on main.tf",
		"\x1b[31m│\x1b[0m Error: Invalid":  "\x1b[31m│\x1b[0m Error: Invalid",
		harmless + plan + "Error: Invalid": "Error: Invalid",
		"panic: crash" + end:               "… 5 lines left out …" + end,
	} {
		if got := of(plan+rest, true); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}

func TestCause(t *testing.T) {
	t.Parallel()
	for output, want := range map[string]string{
		"":                                      "",
		"{\n  denied: true\n}":                  "denied: true",
		"0 errors\n+ echo error: no\nno disk":   "no disk",
		"error during build:\n\nno entry\nat x": "error during build: no entry",
		"psql:a.sql:3: ERROR:  no table\nend":   "psql:a.sql:3: ERROR:  no table",
		"a.ts(1,2): error TS2322: type\nend":    "a.ts(1,2): error TS2322: type",
		"2026-01-02 10:00:00,1 ERROR down\nend": "ERROR down",
		"#4 ERROR: failed to configure registry cache importer\n#5 0.3 ./a.go:1:2: undefined: x\nERROR: failed": "./a.go:1:2: undefined: x",
	} {
		if got := excerpt.Cause(output); got != want {
			t.Errorf("%q: want %q, got %q", output, want, got)
		}
	}
}
