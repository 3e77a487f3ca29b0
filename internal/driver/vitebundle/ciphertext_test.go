package vitebundle

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestCiphertextInABundleIsRefused(t *testing.T) {
	t.Parallel()
	for script, refused := range map[string]bool{
		`const key = "ENC[AES256_GCM,data:YWJj,iv:ZGVm,tag:Z2hp,type:str]"`: true,
		`const isSealed = text => text.startsWith("ENC[AES256_GCM,")`:       false,
	} {
		err := checkCiphertext(fstest.MapFS{"assets/index.js": {Data: []byte(script)}}, "build")
		if (err != nil) != refused {
			t.Errorf("%s: want refused %t, got %v", script, refused, err)
		}
		if err != nil && !strings.Contains(err.Error(), "build/assets/index.js") {
			t.Errorf("want the file's path in the output directory, got %v", err)
		}
	}
}
