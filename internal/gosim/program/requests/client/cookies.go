package client

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"
)

// A jar has the cookies of a client, in the order in which they are sent. Unlike a browser's it ignores Domain and
// Secure, since the service has another name and no TLS in a scenario, and it sends a cookie without a Path everywhere.
type jar struct {
	cookies     []*http.Cookie
	ignoresPath bool // and the time of expiry
}

func (j *jar) store(c *http.Cookie) {
	switch {
	case j.ignoresPath:
		c.Path, c.Expires = "/", time.Time{}
	case c.MaxAge > 0:
		c.Expires = time.Now().Add(time.Duration(c.MaxAge) * time.Second)
	}
	if !strings.HasPrefix(c.Path, "/") {
		c.Path = "/"
	}
	isReplaced := func(old *http.Cookie) bool { return old.Name == c.Name && old.Path == c.Path }
	j.cookies = slices.DeleteFunc(j.cookies, isReplaced)
	if c.MaxAge >= 0 && c.Value != "" {
		j.cookies = append(j.cookies, c)
	}
	slices.SortFunc(j.cookies, func(a, b *http.Cookie) int {
		return cmp.Or(len(b.Path)-len(a.Path), cmp.Compare(a.Name, b.Name))
	})
}

// addTo gives a request the cookies for its path, except those of which it has its own.
func (j *jar) addTo(r *http.Request) {
	own := r.Cookies()
	for _, c := range j.cookies {
		fitsPath := strings.HasPrefix(r.URL.Path+"/", strings.TrimSuffix(c.Path, "/")+"/")
		isOwn := slices.ContainsFunc(own, func(other *http.Cookie) bool { return other.Name == c.Name })
		if fitsPath && !isOwn && (c.Expires.IsZero() || time.Now().Before(c.Expires)) {
			r.AddCookie(&http.Cookie{Name: c.Name, Value: c.Value})
		}
	}
}
