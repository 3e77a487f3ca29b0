//go:build !linux

package source

// A watcher never knows what changed on this platform, so every reset scans the checkout.
type watcher struct{ opened map[string]bool }

func (*watcher) start(string)                             {}
func (*watcher) stop()                                    {}
func (*watcher) add(string)                               {}
func (*watcher) changes() (paths []string, complete bool) { return nil, false }
