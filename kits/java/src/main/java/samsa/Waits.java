package samsa;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The waits of {@link Samsa}. Each also accepts the option {@code "timeoutMs"}. */
public interface Waits extends ControlApi {
  /** Waits until a topic has at least {@code count} records, and returns them. */
  default List<Message> waitForMessages(String topic, int count) {
    return waitForMessages(topic, count, Map.of());
  }

  /** @param options {@code "partition"}, {@code "from"}, {@code "max"} (per partition) and {@code "isolation"} */
  default List<Message> waitForMessages(String topic, int count, Map<String, ?> options) {
    return Message.listOf(await("messages", Map.of("topic", topic, "count", count), options));
  }

  /** Like {@link #waitForMessages}, with exact bytes, all headers, decoded values and metadata. */
  default List<FullRecord> waitForFullRecords(String topic, int count) {
    return waitForFullRecords(topic, count, Map.of());
  }

  /** @param options {@code "partition"}, {@code "from"}, {@code "max"} (per partition) and {@code "isolation"} */
  default List<FullRecord> waitForFullRecords(String topic, int count, Map<String, ?> options) {
    return FullRecord.listOf(await("messages", Map.of("topic", topic, "count", count, "decode", true), options));
  }

  /** Waits until a group has the given number of members. */
  default void waitForGroup(String groupId, int members) {
    waitForGroup(groupId, members, Map.of());
  }

  /** @param options {@code "state"} also requires a state, such as {@code "Stable"} */
  default void waitForGroup(String groupId, int members, Map<String, ?> options) {
    await("group", Map.of("groupId", groupId, "members", members), options);
  }

  /** Waits until the members of a group fetch from all partitions of their topics. */
  default void waitForAssignment(String groupId) {
    waitForAssignment(groupId, Map.of());
  }

  /** @param options {@code "topics"}, {@code "clientId"} and {@code "fetching"} */
  default void waitForAssignment(String groupId, Map<String, ?> options) {
    try {
      await("assignment", Map.of("groupId", groupId), options);
    } catch (SamsaException e) {
      if (!"WAIT_TIMEOUT".equals(e.code)) throw e;
      String advice =
          "If the test polls this consumer itself, call waitForAssignment(groupId, () -> consumer.poll(timeout))";
      throw new SamsaException(e.getMessage() + "\n" + advice, e.code);
    }
  }

  /**
   * Like {@link #waitForAssignment(String)}, for a consumer that the test polls itself.
   *
   * @param poll called repeatedly in this thread, such as {@code () -> consumer.poll(Duration.ofMillis(100))}
   * @return the records that it has returned during the wait
   */
  default <T> List<T> waitForAssignment(String groupId, Supplier<? extends Iterable<T>> poll) {
    return waitForAssignment(groupId, poll, Map.of());
  }

  /** @param options those of {@link #waitForAssignment(String, Map)} */
  default <T> List<T> waitForAssignment(String groupId, Supplier<? extends Iterable<T>> poll, Map<String, ?> options) {
    return Polling.during(() -> await("assignment", Map.of("groupId", groupId), options), poll);
  }

  /** Waits until a group has committed this offset, or a later one, in any partition of a topic. */
  default void waitForCommit(String groupId, String topic, long offset) {
    waitForCommit(groupId, topic, offset, Map.of());
  }

  /** @param options {@code "partition"} selects one partition */
  default void waitForCommit(String groupId, String topic, long offset, Map<String, ?> options) {
    await("commit", Map.of("groupId", groupId, "topic", topic, "offset", offset), options);
  }

  /** Waits until a group has committed all records of the topics that it consumes. */
  default void waitForProcessed(String groupId) {
    waitForProcessed(groupId, Map.of());
  }

  /** @param options {@code "allowSkipped"} accepts records of this test that the group has skipped */
  default void waitForProcessed(String groupId, Map<String, ?> options) {
    await("processed", Map.of("groupId", groupId), options);
  }

  /** Waits until a group has committed all records of a topic. */
  default void waitForProcessed(String groupId, String topic) {
    waitForProcessed(groupId, topic, Map.of());
  }

  /** @param options {@code "allowSkipped"} accepts records of this test that the group has skipped */
  default void waitForProcessed(String groupId, String topic, Map<String, ?> options) {
    await("processed", Map.of("groupId", groupId, "topic", topic), options);
  }

  /**
   * Waits until the groups have processed all records, and no transaction is open.
   *
   * @param groupIds the groups, which must be running (default: all groups with members)
   */
  default void waitForIdle(String... groupIds) {
    waitForIdle(groupIds.length == 0 ? Map.of() : Map.of("groups", List.of(groupIds)));
  }

  /** @param options {@code "groups"}, {@code "settleMs"} and {@code "allowSkipped"} */
  default void waitForIdle(Map<String, ?> options) {
    await("idle", Map.of(), options);
  }

  /** Waits until {@code count} records of a share group have a {@link SharedMessage#state}, and returns them. */
  default List<SharedMessage> waitForShareRecords(String groupId, int count, String state) {
    return waitForShareRecords(groupId, count, state, Map.of());
  }

  /** @param options {@code "topic"}, {@code "partition"}, {@code "deliveryCount"} and {@code "max"} */
  default List<SharedMessage> waitForShareRecords(String groupId, int count, String state, Map<String, ?> options) {
    Map<String, Object> spec = Map.of("groupId", groupId, "count", count, "state", state);
    return SharedMessage.listOf(await("share-records", spec, options));
  }

  /** Waits for a completed request of an API, and returns it. Requests made earlier in the test also count. */
  default Map<String, Object> waitForRequest(String api) {
    return waitForRequest(api, Map.of());
  }

  /** @param options those of {@link RecordOperations#requests(String, Map)} */
  default Map<String, Object> waitForRequest(String api, Map<String, ?> options) {
    return await("request", Map.of("api", api), options);
  }

  private Map<String, Object> await(String what, Map<String, ?> arguments, Map<String, ?> options) {
    return ControlClient.await(this, what, Json.merge(options, arguments));
  }
}
