package journal

import (
	"bytes"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// inventoriesPath holds one file per Unit on the observed branch.
const inventoriesPath = ".gitopsctr/inventories"

// InventoryPath returns the path of a Unit's inventory.
func InventoryPath(unit string) string { return inventoriesPath + "/" + unit + ".json" }

// A storedInventory is the content of an inventory file. It includes the Unit's UID, because older releases leave the file
// behind when they delete a Unit, and a new Unit of the same name must not use it.
type storedInventory struct {
	UID string `json:"uid"`
	driver.Inventory
}

// inventoryEdits returns the edit that stores a driver's inventory, or none if inventory is nil or unchanged.
func inventoryEdits(tree *gitstate.Snapshot, u *observed.Unit, inventory *driver.Inventory) ([]gitstate.Edit, error) {
	if inventory == nil {
		return nil, nil
	}
	data, err := json.MarshalIndent(storedInventory{u.Metadata.UID, *inventory}, "", "  ")
	if err != nil {
		return nil, err
	}
	data = append(data, '\n')
	if stored, err := tree.ReadFile(InventoryPath(u.Name)); err == nil && bytes.Equal(stored, data) {
		return nil, nil
	}
	return []gitstate.Edit{{Path: InventoryPath(u.Name), Content: data}}, nil
}

// Inventories reads inventory files. It caches them by blob ID, because every Unit reads those of all its peers.
type Inventories struct {
	mu     sync.Mutex
	byBlob map[string]*storedInventory
}

// Read returns a Unit's inventory, or nil. If the Unit has no file under its name, the first file of its predecessors is used.
func (c *Inventories) Read(tree *gitstate.Snapshot, u *observed.Unit, predecessors []string) (*driver.Inventory, error) {
	file := InventoryPath(u.Name)
	uid := u.Metadata.UID
	for _, name := range predecessors {
		if tree.BlobID(file) == "" {
			file = InventoryPath(name)
			uid = observed.AnyUID
		}
	}
	blob := tree.BlobID(file)
	if blob == "" {
		return nil, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	stored := c.byBlob[blob]
	if stored == nil {
		data, err := tree.ReadFile(file)
		if err != nil {
			return nil, err
		}
		stored = &storedInventory{}
		if err := json.Unmarshal(data, stored); err != nil {
			return nil, fmt.Errorf("read %s on the observed branch: %w; restore or delete the file", file, err)
		}
		if c.byBlob == nil {
			c.byBlob = map[string]*storedInventory{}
		}
		c.byBlob[blob] = stored
	}
	if uid != observed.AnyUID && stored.UID != uid {
		return nil, nil
	}
	return &stored.Inventory, nil
}
