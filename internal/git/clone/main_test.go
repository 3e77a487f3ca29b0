package clone_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

func TestMain(m *testing.M) { storetest.Main(m) }
