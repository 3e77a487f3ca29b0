package config

import (
	"fmt"
	"testing"
	"testing/fstest"
)

func TestSettingsOfAFileMustBeLiteral(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`key = "dev/app"`:        "map[key:dev/app] <nil>",
		`key = "${var.env}/app"`: "map[] dev.tfbackend: a setting is not a literal value",
	} {
		if got := fmt.Sprint(ReadSettings(fstest.MapFS{"dev.tfbackend": {Data: []byte(text)}}, "dev.tfbackend")); got != want {
			t.Errorf("%s: want %q, got %q", text, want, got)
		}
	}
}
