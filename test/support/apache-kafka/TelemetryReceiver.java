import java.lang.instrument.Instrumentation;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.server.telemetry.ClientTelemetry;
import org.apache.kafka.server.telemetry.ClientTelemetryReceiver;

/**
 * Discards client telemetry (KIP-714), which Apache Kafka enables only if a receiver is configured.
 * It is loaded as a Java agent, so that the class path need not change.
 */
public class TelemetryReceiver implements MetricsReporter, ClientTelemetry {
  public static void premain(String arguments, Instrumentation instrumentation) {}

  @Override
  public ClientTelemetryReceiver clientReceiver() {
    return (context, payload) -> payload.data();
  }

  @Override
  public void init(List<KafkaMetric> metrics) {}

  @Override
  public void metricChange(KafkaMetric metric) {}

  @Override
  public void metricRemoval(KafkaMetric metric) {}

  @Override
  public void close() {}

  @Override
  public void configure(Map<String, ?> configs) {}
}
