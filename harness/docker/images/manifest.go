package images

import (
	"context"
	_ "crypto/sha256" // the algorithms of digests
	_ "crypto/sha512"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/opencontainers/go-digest"
	oci "github.com/opencontainers/image-spec/specs-go/v1"

	"github.com/assay-chaos/assay/harness/docker"
)

const (
	maxManifest  = 16 << 20 // bytes
	maxManifests = 1000     // in one archive; it also ends a cycle of indexes
)

// A layout opens the files of a `docker save` archive or of an OCI layout.
type layout func(name string) (io.ReadCloser, error)

// savedImage is an element of the manifest.json of `docker save`. OCI manifests are converted to it.
type savedImage struct {
	Config   string
	RepoTags []string
	Layers   []string
}

func (l layout) decode(name string, into any) error {
	f, err := l(name)
	if err != nil {
		return err
	}
	defer f.Close()
	if err := json.NewDecoder(io.LimitReader(f, maxManifest)).Decode(into); err != nil {
		return fmt.Errorf("%q: %w", name, err)
	}
	return nil
}

func (l layout) has(name string) bool {
	f, err := l(name)
	if err == nil {
		f.Close()
	}
	return err == nil
}

// images returns the images that the layout describes, or nil if it is a plain file system.
func (l layout) images() ([]savedImage, error) {
	var saved []savedImage
	err := l.decode("manifest.json", &saved)
	if err == nil && len(saved) > 0 && saved[0].Config != "" {
		return saved, nil
	}
	if !l.has(oci.ImageLayoutFile) {
		return nil, nil
	}
	saved = nil
	queue := []savedImage{{Config: oci.ImageIndexFile}} // indexes and manifests, with their names
	for i := 0; i < len(queue); i++ {
		var m struct {
			Manifests, Layers []oci.Descriptor
			Config            oci.Descriptor
		}
		if err := l.decode(queue[i].Config, &m); err != nil {
			return nil, err
		}
		for _, d := range m.Manifests {
			next := savedImage{Config: blobPath(d), RepoTags: queue[i].RepoTags}
			if name := d.Annotations[oci.AnnotationRefName]; name != "" {
				next.RepoTags = []string{name}
			}
			if l.has(next.Config) { // an index may list platforms that were not saved
				queue = append(queue, next)
			}
		}
		if len(queue) > maxManifests {
			return nil, errors.New("it has too many manifests")
		}
		image := savedImage{Config: blobPath(m.Config), RepoTags: queue[i].RepoTags}
		for _, d := range m.Layers {
			image.Layers = append(image.Layers, blobPath(d))
		}
		if m.Config.Digest != "" && !slices.ContainsFunc(saved, func(s savedImage) bool { return s.Config == image.Config }) {
			saved = append(saved, image)
		}
	}
	if saved == nil {
		return nil, errors.New("it is an OCI layout without an image")
	}
	return saved, nil
}

func blobPath(d oci.Descriptor) string {
	return path.Join(oci.ImageBlobsDir, strings.Replace(string(d.Digest), ":", "/", 1))
}

// choose returns the only image for an architecture, with its configuration.
func (l layout) choose(images []savedImage, arch string) (chosen savedImage, config oci.ImageConfig, err error) {
	var names, platforms []string
	for _, image := range images {
		var c struct {
			OS, Architecture string
			Config           oci.ImageConfig
		}
		if err := l.decode(image.Config, &c); err != nil {
			return chosen, config, err
		}
		if platforms = append(platforms, c.OS+"/"+c.Architecture); c.OS == "linux" && c.Architecture == arch {
			chosen, config, names = image, c.Config, append(names, strings.Join(image.RepoTags, " "))
		}
	}
	switch len(names) {
	case 0:
		err = fmt.Errorf("it has no image for linux/%s, only for %q", arch, platforms)
	case 1:
	default:
		err = fmt.Errorf("it has %d images, %q: save only one", len(names), names)
	}
	return chosen, config, err
}

// assemble applies the layers of the image for an architecture.
func (l layout) assemble(ctx context.Context, images []savedImage, arch string, s store) (docker.Image, error) {
	chosen, c, err := l.choose(images, arch)
	if err != nil {
		return docker.Image{}, err
	}
	t := newTree(s)
	for _, name := range chosen.Layers {
		t.layer++
		if err := l.applyLayer(ctx, t, name); err != nil {
			return docker.Image{}, fmt.Errorf("layer %d (%q): %w", t.layer, name, err)
		}
	}
	image := docker.Image{
		Files: t.root.list(nil, ""), Entrypoint: c.Entrypoint, Cmd: c.Cmd, Env: map[string]string{},
		User: c.User, WorkDir: c.WorkingDir, StopSignal: c.StopSignal,
	}
	for _, variable := range c.Env {
		name, value, _ := strings.Cut(variable, "=")
		image.Env[name] = value
	}
	return image, nil
}

// applyLayer also verifies the layer, if its name is a digest.
func (l layout) applyLayer(ctx context.Context, t *tree, name string) error {
	f, err := l(name)
	if err != nil {
		return err
	}
	defer f.Close()
	want, err := digest.Parse(path.Base(path.Dir(name)) + ":" + path.Base(name))
	if err != nil {
		return t.read(ctx, f)
	}
	verifier := want.Verifier()
	content := io.TeeReader(f, verifier)
	if err := t.read(ctx, content); err != nil {
		return err
	}
	if _, err := io.Copy(io.Discard, content); err != nil || verifier.Verified() {
		return err
	}
	return errors.New("it is corrupt: its content does not match its digest")
}
