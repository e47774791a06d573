//go:build mocks

package typicaltest

/*
#include <stdlib.h>

void *rd_kafka_new(int type, void *conf, char *error, size_t size);
void rd_kafka_destroy(void *client);
void *rd_kafka_mock_cluster_new(void *client, int brokers);
void rd_kafka_mock_cluster_destroy(void *cluster);
char *rd_kafka_mock_cluster_bootstraps(void *cluster);
int rd_kafka_mock_topic_create(void *cluster, char *topic, int partitions, int replicas);
void rd_kafka_mock_group_initial_rebalance_delay_ms(void *cluster, int delay);
*/
import "C"

import (
	"errors"
	"unsafe"

	// Links librdkafka. The package's own MockCluster cannot disable the initial rebalance delay.
	_ "github.com/confluentinc/confluent-kafka-go/v2/kafka"
)

// startLibrdkafkaMock starts a mock cluster with one broker and the given topics.
func startLibrdkafkaMock(partitions int, topics ...string) (address string, stop func(), err error) {
	var reason [256]C.char
	client := C.rd_kafka_new(0, nil, &reason[0], C.size_t(len(reason)))
	if client == nil {
		return "", nil, errors.New(C.GoString(&reason[0]))
	}
	cluster := C.rd_kafka_mock_cluster_new(client, 1)
	if cluster == nil {
		return "", nil, errors.New("cannot create the mock cluster")
	}
	for _, topic := range topics {
		name := C.CString(topic)
		defer C.free(unsafe.Pointer(name))
		if C.rd_kafka_mock_topic_create(cluster, name, C.int(partitions), 1) != 0 {
			return "", nil, errors.New("cannot create topic " + topic)
		}
	}
	C.rd_kafka_mock_group_initial_rebalance_delay_ms(cluster, 0)
	stop = func() {
		C.rd_kafka_mock_cluster_destroy(cluster)
		C.rd_kafka_destroy(client)
	}
	return C.GoString(C.rd_kafka_mock_cluster_bootstraps(cluster)), stop, nil
}
