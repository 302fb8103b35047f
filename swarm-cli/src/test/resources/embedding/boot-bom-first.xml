<?xml version="1.0" encoding="UTF-8"?>
<!-- A module that ExampleProject adds to the example: Spring Boot 3.5 selects Netty 4.1. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>com.example</groupId>
    <artifactId>embedding</artifactId>
    <version>1</version>
  </parent>
  <artifactId>boot-bom-first</artifactId>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>3.5.16</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>com.example</groupId>
      <artifactId>cluster</artifactId>
      <version>1</version>
    </dependency>
  </dependencies>
</project>
