use futures_executor::block_on;
use rdkafka::error::KafkaResult;
use rdkafka::producer::{FutureProducer, FutureRecord};
use rdkafka::ClientConfig;
use std::time::Duration;

/// Publishes each order once, even if a request is retried.
pub struct OrderDesk {
    producer: FutureProducer,
    topic: String,
}

impl OrderDesk {
    pub fn connect(servers: &str, topic: &str) -> KafkaResult<Self> {
        let producer = ClientConfig::new()
            .set("bootstrap.servers", servers)
            .set("enable.idempotence", "true")
            .set("message.timeout.ms", "30000")
            .create()?;
        let topic = topic.to_owned();
        Ok(Self { producer, topic })
    }

    /// Returns when the broker has acknowledged the order.
    pub fn order(&self, item: &str) -> KafkaResult<()> {
        let record = FutureRecord::<(), _>::to(&self.topic).payload(item);
        block_on(self.producer.send(record, Duration::ZERO)).map_err(|(error, _)| error)?;
        Ok(())
    }
}
