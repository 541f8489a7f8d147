// Command kubecheck decodes manifests into the types of Kubernetes. It refuses unknown fields,
// duplicate fields and values of the wrong type.
//
//	kubecheck FILE...
package main

import (
	"errors"
	"fmt"
	"os"
	"strings"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

func main() {
	for _, name := range os.Args[1:] {
		text, err := os.ReadFile(name)
		if err == nil {
			for document := range strings.SplitSeq(string(text), "\n---\n") {
				err = errors.Join(err, check([]byte(document)))
			}
		}
		if err != nil {
			fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
			os.Exit(1)
		}
	}
}

func check(document []byte) error {
	text, err := yaml.YAMLToJSONStrict(document)
	if err != nil {
		return err
	}
	var kind meta.TypeMeta
	if err := json.UnmarshalCaseSensitivePreserveInts(text, &kind); err != nil {
		return err
	}
	name := kind.APIVersion + " " + kind.Kind
	object, ok := map[string]any{
		"batch/v1 CronJob": new(batch.CronJob), "batch/v1 Job": new(batch.Job), "v1 PersistentVolumeClaim": new(core.PersistentVolumeClaim),
	}[name]
	if !ok {
		return fmt.Errorf("unknown kind %q", name)
	}
	strict, err := json.UnmarshalStrict(text, object)
	return errors.Join(append(strict, err)...)
}
