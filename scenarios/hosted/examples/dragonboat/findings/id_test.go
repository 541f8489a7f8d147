package findings

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/config"
)

// A process that ends between the creation of the file and its first write leaves it empty.
func TestEmptyIDFile(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "NODEHOST.ID"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	expert := config.ExpertConfig{LogDB: config.GetTinyMemLogDBConfig()}
	host, err := dragonboat.NewNodeHost(config.NodeHostConfig{NodeHostDir: dir, RTTMillisecond: 10, RaftAddress: "127.0.0.1:1", Expert: expert})
	if host != nil {
		host.Stop()
	}
	if host != nil || err != nil {
		t.Errorf("NewNodeHost returns a host or an error (%v): the defect is gone", err)
	}
}
