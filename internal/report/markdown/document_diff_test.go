package markdown

import "testing"

func TestDiffsOfDigestsOnly(t *testing.T) {
	t.Parallel()
	const head = "--- a\n+++ a\n@@ -1 +1 @@\n x: 1\n"
	const digest = "0123456789abcdef0123456789abcdef01234567"
	for diff, want := range map[string]bool{
		head + "-  revision: " + digest + "\n+  revision: " + digest + "\n": true,
		head + "-  inputHash: sha256:" + digest + digest[:24] + "\n":        true,
		head + "-  revision: " + digest + "\n+  size: 2\n":                  false,
		head: false,
	} {
		if got := changesOnlyDigests(diff); got != want {
			t.Errorf("sameButDigests(%q) = %v, want %v", diff, got, want)
		}
	}
}

func TestFutureReceiptIsNotAChangeToReview(t *testing.T) {
	t.Parallel()
	const old = "-  network: 1a05900dc7bad591ab74911481cbbc30ca5da5f9\n"
	for value, want := range map[string]bool{"(known after apply)": true, "(known after apply of network)": false} {
		if got := changesOnlyDigests(old + "+  network: " + value + "\n"); got != want {
			t.Errorf("%s: want %v, got %v", value, want, got)
		}
	}
}
