package releaselookup_test

import "github.com/gitopsctr/gitopsctr/internal/git/gittest"

// These tests are not about the transport, so their pushes need not start Git.
func init() { gittest.InstallShortcut() }
