package observed

// A RootIndex holds the Stacks and StackTemplates of a desired commit by kind and name.
type RootIndex map[string]*Root

// Get returns the root of a kind and name, or nil.
func (x RootIndex) Get(kind, name string) *Root { return x[kind+" "+name] }

// Stack returns a Stack, or nil.
func (x RootIndex) Stack(name string) *Root { return x.Get("Stack", name) }

// Template returns a StackTemplate, or nil.
func (x RootIndex) Template(name string) *Root { return x.Get("StackTemplate", name) }
