package shop;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import samsa.Fault;
import samsa.Message;
import samsa.Samsa;

@Timeout(60)
class PaymentServiceTest {
  @RegisterExtension
  static final Samsa samsa =
      new Samsa("--clock", "virtual")
          .topics(Topics.ORDERS, Topics.RETRIES, Topics.DEAD_LETTERS, Topics.PAYMENTS);

  private static final Order ORDER = new Order("o-1", 42);
  private static final List<Payment> PAID = List.of(new Payment("o-1", 42, "receipt-o-1"));
  private static final long EXIT_TIMEOUT_SECONDS = 30;
  // On two cores, the default pool has one thread, which the service would occupy.
  private static final Executor NEW_THREAD = Thread.ofPlatform()::start;

  private final ObjectMapper json = new ObjectMapper();
  private final FakeGateway gateway = new FakeGateway();
  private OrderDesk desk;
  private PaymentService service;
  private CompletableFuture<Void> serviceEnds;

  @BeforeEach
  void openShop() {
    Map<String, Object> config = new HashMap<>(samsa.clientConfig());
    config.put("request.timeout.ms", 1000);
    desk = new OrderDesk(config);
    startService();
  }

  private void startService() {
    service = new PaymentService(samsa.clientConfig(), gateway, "payment-0");
    serviceEnds = CompletableFuture.runAsync(service, NEW_THREAD);
    samsa.waitForAssignment(PaymentService.GROUP_ID);
  }

  @AfterEach
  void closeShop() {
    desk.close();
    service.stop();
    serviceEnds.join();
  }

  /** Waits until the results of the orders are committed together with their offsets. */
  private static void waitUntilProcessed() {
    samsa.waitForProcessed(PaymentService.GROUP_ID, Topics.ORDERS);
  }

  /** Waits for at least {@code count} records in a topic and returns their parsed values. */
  private <T> List<T> readTopic(String topic, int count, Class<T> type) throws JsonProcessingException {
    List<T> seen = new ArrayList<>();
    for (Message message : samsa.waitForMessages(topic, count)) {
      seen.add(json.readValue(message.value(), type));
    }
    return seen;
  }

  private void assertPaidOnce() throws JsonProcessingException {
    assertEquals(PAID, readTopic(Topics.PAYMENTS, 1, Payment.class));
  }

  @Test
  void anOrderIsPaid() throws Exception {
    desk.place(ORDER);
    waitUntilProcessed();
    assertPaidOnce();
    assertEquals(Map.of("o-1", 42), gateway.charges);
  }

  @Test
  void aFailedPaymentIsRetried() throws Exception {
    gateway.failNext(2);
    desk.place(ORDER);
    assertPaidOnce();
    assertEquals(List.of(ORDER, ORDER), readTopic(Topics.RETRIES, 2, Order.class));
    assertEquals(3, gateway.calls.get());
  }

  @Test
  void anOrderThatCanNeverBePaidIsADeadLetter() throws Exception {
    gateway.failNext(3);
    desk.place(ORDER);
    Message letter = samsa.waitForMessages(Topics.DEAD_LETTERS, 1).get(0);
    assertEquals(Map.of("attempts", "3", "error", "the gateway is busy"), letter.headers());
    assertEquals(List.of(), samsa.records(Topics.PAYMENTS));
  }

  @Test
  void anInvalidOrderIsDeadLetteredWithoutBlockingLaterOrders() throws Exception {
    samsa.produce(Topics.ORDERS, "not JSON");
    desk.place(ORDER);
    waitUntilProcessed();
    assertEquals("not JSON", samsa.waitForMessages(Topics.DEAD_LETTERS, 1).get(0).value());
    assertPaidOnce();
  }

  static Stream<Arguments> faults() {
    return Stream.of(
        arguments(
            "the partition leader moves", "error",
            Map.of("api", "Produce", "topic", Topics.ORDERS, "error", "NOT_LEADER_OR_FOLLOWER", "times", 2)),
        arguments(
            "the Produce response is lost", "disconnect",
            Map.of("api", "Produce", "topic", Topics.ORDERS, "when", "after", "once", true)),
        arguments(
            "the Produce response is late", "delay",
            Map.of("api", "Produce", "topic", Topics.ORDERS, "when", "after", "ms", 1500, "once", true)),
        arguments(
            "the broker throttles", "throttle",
            Map.of("api", "Produce", "ms", 200, "times", 2)),
        arguments(
            "the order arrives corrupted", "corrupt",
            Map.of("topic", Topics.ORDERS, "once", true)),
        arguments(
            "the transaction coordinator moves", "error",
            Map.of("api", "EndTxn", "error", "NOT_COORDINATOR", "times", 2)),
        arguments(
            "the group coordinator moves", "error",
            Map.of("api", "TxnOffsetCommit", "error", "NOT_COORDINATOR", "times", 2)),
        arguments(
            "the transaction fails midway", "error",
            Map.of("api", "TxnOffsetCommit", "error", "STALE_MEMBER_EPOCH", "once", true)),
        arguments(
            "the EndTxn response is lost", "disconnect",
            Map.of("api", "EndTxn", "when", "after", "once", true)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("faults")
  void anOrderIsPaidOnceDespiteAFault(String name, String kind, Map<String, ?> spec) throws Exception {
    Fault fault = samsa.fault(kind, spec);
    desk.place(ORDER);
    waitUntilProcessed();
    assertEquals(List.of(ORDER), readTopic(Topics.ORDERS, 1, Order.class));
    assertPaidOnce();
    assertTrue(fault.hits() > 0, "the fault fired");
  }

  @Test
  void theBrokerGoesDownAndComesBack() throws Exception {
    Fault down = samsa.fault("down");
    var placed = CompletableFuture.runAsync(() -> assertDoesNotThrow(() -> desk.place(ORDER)), NEW_THREAD);
    down.stop();
    placed.join();
    waitUntilProcessed();
    assertPaidOnce();
  }

  @Test
  void theConsumerSessionExpires() throws Exception {
    samsa.advanceClock(Duration.ofMinutes(2));
    samsa.waitForAssignment(PaymentService.GROUP_ID);
    desk.place(ORDER);
    waitUntilProcessed();
    assertPaidOnce();
    samsa.waitForRequest("ConsumerGroupHeartbeat", Map.of("error", "UNKNOWN_MEMBER_ID"));
  }

  @Test
  void writingIsForbidden() throws Exception {
    samsa.fault("error", Map.of("api", "Produce", "error", "TOPIC_AUTHORIZATION_FAILED"));
    var failure = assertThrows(KafkaException.class, () -> desk.place(ORDER));
    assertInstanceOf(TopicAuthorizationException.class, failure.getCause());
    assertEquals(List.of(), samsa.records(Topics.ORDERS));
  }

  @Test
  void anotherInstanceTakesOver() throws Exception {
    samsa.fenceProducer("payment-0");
    desk.place(ORDER);
    var failure =
        assertThrows(
            ExecutionException.class, () -> serviceEnds.get(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    assertInstanceOf(KafkaException.class, failure.getCause());
    assertEquals(List.of(), samsa.records(Topics.PAYMENTS));
    startService();
    waitUntilProcessed();
    assertPaidOnce();
  }
}
