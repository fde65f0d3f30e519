package main

import (
	"context"
	"log"
	"net/url"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
)

func serveEtcd(name string) {
	at := func(address string) []url.URL { return []url.URL{{Scheme: "http", Host: address}} }
	c := embed.NewConfig()
	c.Name, c.Dir, c.LogLevel = name, "data", "error"
	c.ListenClientUrls, c.AdvertiseClientUrls = at("0.0.0.0:2379"), at(name+":2379")
	c.ListenPeerUrls, c.AdvertisePeerUrls = at("0.0.0.0:2380"), at(name+":2380")
	c.InitialCluster = "n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380"
	log.Fatal(<-try(embed.StartEtcd(c)).Err())
}

func connectEtcd(server string) put {
	c := try(clientv3.New(clientv3.Config{Endpoints: []string{server + ":2379"}}))
	return func(ctx context.Context, value string) error {
		_, err := c.Put(ctx, server, value)
		return err
	}
}
