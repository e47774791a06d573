package samsa

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
)

// kitVersion is set when the kit is copied to a project.
const kitVersion = "0.0.0"

const installAdvice = `To install it, run "npm run kit -- go" in a checkout of samsa, or copy a built executable to the PATH. ` +
	`Without a checkout, run: npm exec --yes --allow-git=root --package git+URL_OF_SAMSA -- go test ./...`

// executable returns the samsa command on the PATH, or else the one in the directory of go install.
func executable() (string, error) {
	if path, err := exec.LookPath("samsa"); err == nil {
		return path, nil
	}
	output, _ := exec.Command("go", "env", "-json", "GOBIN", "GOPATH").Output()
	var env struct{ GOBIN, GOPATH string }
	_ = json.Unmarshal(output, &env)
	if paths := filepath.SplitList(env.GOPATH); env.GOBIN == "" && len(paths) > 0 {
		env.GOBIN = filepath.Join(paths[0], "bin")
	}
	if path, err := exec.LookPath(filepath.Join(env.GOBIN, "samsa")); err == nil {
		return path, nil
	}
	return "", fmt.Errorf("the samsa executable is neither on the PATH nor in Go's bin directory %q. %s", env.GOBIN, installAdvice)
}

// checkVersion rejects an executable of an older minor release. A newer one supports every call of this kit.
func checkVersion(path, found string) error {
	if release := minorRelease(found); release != nil && slices.Compare(release, minorRelease(kitVersion)) < 0 {
		return fmt.Errorf("the kit has version %s, but %s has the older version %s. Replace it with a current executable. %s",
			kitVersion, path, found, installAdvice)
	}
	return nil
}

// minorRelease returns the major and the minor number, or nil if the text is not a version.
func minorRelease(version string) []int {
	var major, minor int
	if _, err := fmt.Sscanf(version, "%d.%d.", &major, &minor); err != nil {
		return nil
	}
	return []int{major, minor}
}
