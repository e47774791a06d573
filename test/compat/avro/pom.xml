<?xml version="1.0" encoding="UTF-8"?>
<!-- Fetches Apache Avro from Maven Central. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>samsa.test</groupId>
  <artifactId>avro</artifactId>
  <version>1.12.2</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.avro</groupId>
      <artifactId>avro</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>
</project>
