use rdkafka::consumer::{BaseConsumer, Consumer};
use rdkafka::{ClientConfig, Message};
use shop::OrderDesk;
use std::time::{Duration, Instant};
use std::{env, process::Command};

fn servers() -> String {
    env::var("KAFKA_BOOTSTRAP_SERVERS").expect("run the tests with: samsa exec -- cargo test")
}

/// Runs a samsa command, which finds the broker through its environment.
fn samsa(args: &[&str]) {
    assert!(Command::new("samsa").args(args).status().unwrap().success());
}

fn read(topic: &str, count: usize) -> Vec<String> {
    let consumer: BaseConsumer = ClientConfig::new()
        .set("bootstrap.servers", servers())
        .set("group.id", topic)
        .set("auto.offset.reset", "earliest")
        .create()
        .unwrap();
    consumer.subscribe(&[topic]).unwrap();
    let deadline = Instant::now() + Duration::from_secs(30);
    let mut values = Vec::new();
    while values.len() < count && Instant::now() < deadline {
        if let Some(record) = consumer.poll(Duration::from_millis(100)) {
            let bytes = record.unwrap().payload().unwrap().to_vec();
            values.push(String::from_utf8(bytes).unwrap());
        }
    }
    values
}

#[test]
fn an_order_is_published() {
    let desk = OrderDesk::connect(&servers(), "orders").unwrap();
    desk.order("tea").unwrap();
    assert_eq!(read("orders", 1), ["tea"]);
}

#[test]
fn orders_survive_a_leader_change() {
    let fault = "error:Produce:NOT_LEADER_OR_FOLLOWER,topic=retried-orders,times=2";
    samsa(&["faults", "add", fault]);
    let desk = OrderDesk::connect(&servers(), "retried-orders").unwrap();
    desk.order("tea").unwrap();
    desk.order("cake").unwrap();
    assert_eq!(read("retried-orders", 2), ["tea", "cake"]);
}
