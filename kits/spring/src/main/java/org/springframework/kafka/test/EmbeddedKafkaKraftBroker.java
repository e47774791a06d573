package org.springframework.kafka.test;

import samsa.spring.EmbeddedSamsa;

/** Replaces Spring's class of the same name at run time. */
public class EmbeddedKafkaKraftBroker extends EmbeddedSamsa {
  public EmbeddedKafkaKraftBroker(int count, int partitions, String... topics) {
    super(count, partitions, topics);
  }

  @Override
  public EmbeddedKafkaKraftBroker kafkaPorts(int... ports) {
    super.kafkaPorts(ports);
    return this;
  }

  /** Returns the addresses with localhost in place of 127.0.0.1, as Spring's class does. */
  @Override
  public String getBrokersAsString() {
    return super.getBrokersAsString().replace(LOOPBACK + ":", "localhost:");
  }
}
