package wording

import "testing"

func TestNearest(t *testing.T) {
	t.Parallel()
	candidates := []string{"anchor", "buoy", "gull", "north/crane", "units", "stacktemplates"}
	for typed, want := range map[string]string{
		"ancor": "anchor", "bouy": "buoy", "gul": "gull", "north/cran": "north/crane", "unitz": "units", "stacktemplats": "stacktemplates",
		"x": "", "heron": "", "": "", "zzzzzzzz": "",
	} {
		if got := Nearest(typed, candidates); got != want {
			t.Errorf("%q: want %q, got %q", typed, want, got)
		}
	}
}
