import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Usage: IamProducer MECHANISM BOOTSTRAP TOPIC [CA_FILE]. Produces until it fails or is killed. */
public class IamProducer {
  private static final String IAM = "software.amazon.msk.auth.iam.";

  public static void main(String[] args) throws Exception {
    var config = new Properties();
    config.put("sasl.mechanism", args[0]);
    config.put("bootstrap.servers", args[1]);
    config.put("client.id", args[2]);
    config.put("security.protocol", args.length > 3 ? "SASL_SSL" : "SASL_PLAINTEXT");
    if (args.length > 3) {
      config.put("ssl.truststore.type", "PEM");
      config.put("ssl.truststore.location", args[3]);
    }
    if (args[0].equals("AWS_MSK_IAM")) {
      config.put("sasl.jaas.config", IAM + "IAMLoginModule required;");
      config.put("sasl.client.callback.handler.class", IAM + "IAMClientCallbackHandler");
    } else {
      config.put("sasl.jaas.config", "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;");
      config.put("sasl.login.callback.handler.class", IAM + "IAMOAuthBearerLoginCallbackHandler");
      config.put("sasl.client.callback.handler.class", IAM + "IAMOAuthBearerLoginCallbackHandler");
    }
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    while (true) {
      producer.send(new ProducerRecord<>(args[2], "a")).get();
      Thread.sleep(200);
    }
  }
}
