package sandbox

import (
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
)

func TestAdviceNamesOnlyTheSettingsThatForbidNamespaces(t *testing.T) {
	for _, c := range []struct{ apparmor, clone, limit, want string }{
		{"0\n", "1\n", "100\n", ""},
		{"1\n", "1\n", "100\n", "kernel.apparmor_restrict_unprivileged_userns=0"},
		{"0\n", "0\n", "0\n", "kernel.unprivileged_userns_clone=1 user.max_user_namespaces=15000"},
	} {
		text := advice(fstest.MapFS{
			"kernel/apparmor_restrict_unprivileged_userns": {Data: []byte(c.apparmor)},
			"kernel/unprivileged_userns_clone":             {Data: []byte(c.clone)},
			"user/max_user_namespaces":                     {Data: []byte(c.limit)},
		})
		got := strings.Join(regexp.MustCompile(`\w+\.\w+=\d+`).FindAllString(text, -1), " ")
		if got != c.want || !strings.Contains(text, "--cap-add SYS_ADMIN") {
			t.Errorf("want %q and the flags of a container:\n%s", c.want, text)
		}
	}
}
