package org.springframework.kafka.test;

import java.util.Arrays;
import java.util.List;
import org.springframework.kafka.test.core.BrokerAddress;
import samsa.Fault;
import samsa.spring.EmbeddedSamsa;

/** Replaces the default broker of spring-kafka 3.3 at run time. There is no ZooKeeper. */
public class EmbeddedKafkaZKBroker extends EmbeddedSamsa {
  private static final int DEFAULT_PARTITIONS = 2;

  /** The fault that closes the port of a single broker until {@link #restart}. */
  private Fault outage;

  public EmbeddedKafkaZKBroker(int count) {
    this(count, false);
  }

  public EmbeddedKafkaZKBroker(int count, boolean controlledShutdown, String... topics) {
    this(count, controlledShutdown, DEFAULT_PARTITIONS, topics);
  }

  /** As in KRaft mode, every shutdown is controlled. */
  public EmbeddedKafkaZKBroker(int count, boolean controlledShutdown, int partitions, String... topics) {
    super(count, partitions, topics);
  }

  @Override
  public EmbeddedKafkaZKBroker kafkaPorts(int... ports) {
    super.kafkaPorts(ports);
    return this;
  }

  public EmbeddedKafkaZKBroker zkPort(int port) {
    setZkPort(port);
    return this;
  }

  public void setZkPort(int port) {
    if (port != 0) System.err.println("samsa has no ZooKeeper: ignoring ZooKeeper port " + port);
  }

  public EmbeddedKafkaZKBroker zkConnectionTimeout(int timeoutMs) {
    return this;
  }

  public EmbeddedKafkaZKBroker zkSessionTimeout(int timeoutMs) {
    return this;
  }

  /** Returns the addresses with 127.0.0.1 in place of localhost, as Spring's class does. */
  @Override
  public String getBrokersAsString() {
    return super.getBrokersAsString().replace("localhost:", LOOPBACK + ":");
  }

  public BrokerAddress getBrokerAddress(int index) {
    return getBrokerAddresses()[index];
  }

  public BrokerAddress[] getBrokerAddresses() {
    return Arrays.stream(getBrokersAsString().split(",")).map(BrokerAddress::fromAddress).toArray(BrokerAddress[]::new);
  }

  /** Stops a broker until {@link #restart} or the end of the test. */
  public void bounce(BrokerAddress address) {
    List<Integer> ports = Arrays.stream(getBrokerAddresses()).map(BrokerAddress::getPort).toList();
    int index = ports.indexOf(address.getPort());
    if (index < 0) throw new IllegalArgumentException("No embedded broker listens on " + address);
    if (ports.size() > 1) samsa().call("POST", "/brokers/" + index + "/stop", null);
    else {
      restart(index);
      outage = samsa().fault("down");
    }
  }

  public void restart(int index) {
    if (getBrokerAddresses().length > 1) samsa().call("POST", "/brokers/" + index + "/start", null);
    else if (outage != null) outage.stop();
    outage = null;
  }
}
