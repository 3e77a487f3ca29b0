package report

import (
	"fmt"
	"strings"
	"time"
)

// Abbreviate shortens a commit ID to 12 digits; the prefix "dry:" of a revision that was not published stays.
func Abbreviate(rev string) string {
	prefix := ""
	if rest, dry := strings.CutPrefix(rev, "dry:"); dry {
		prefix = "dry:"
		rev = rest
	}
	return prefix + rev[:min(12, len(rev))]
}

// Duration formats a duration: "400ms", "12s", "3m5s", "1h2m".
func Duration(d time.Duration) string {
	switch {
	case d < 0:
		return "0s"
	case d < 10*time.Second:
		return d.Round(100 * time.Millisecond).String()
	case d < time.Hour:
		return d.Round(time.Second).String()
	}
	return strings.TrimSuffix(d.Round(time.Minute).String(), "0s")
}

// Age formats an age in its largest unit, as kubectl does.
func Age(d time.Duration) string {
	switch {
	case d < 2*time.Minute:
		return fmt.Sprintf("%ds", int(max(0, d).Seconds()))
	case d < 2*time.Hour:
		return fmt.Sprintf("%dm", int(d.Minutes()))
	case d < 48*time.Hour:
		return fmt.Sprintf("%dh", int(d.Hours()))
	}
	return fmt.Sprintf("%dd", int(d.Hours()/24))
}
